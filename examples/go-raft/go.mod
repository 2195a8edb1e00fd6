module example.com/go-raft

go 1.27
