apiVersion: v2
name: pairkv
description: A replicated key-value store with a deliberate bug
version: 0.1.0
