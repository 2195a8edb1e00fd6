image: pairkv:example
replicas: 3
# When the primary acknowledges a write: majority, or early, which loses writes.
ack: majority
