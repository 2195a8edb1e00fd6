module counters

go 1.27
