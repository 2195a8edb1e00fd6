// For the labs of 2023 and 2024, with the packages raft and kvraft.
package main

import (
	"6.5840/kvraft"
	"6.5840/labrpc"
	"6.5840/raft"
)

type persister = raft.Persister

func startServer(ends []*labrpc.ClientEnd, me int, p *persister) []interface{} {
	return kvraft.StartKVServer(ends, me, p, maxRaftState).DtestServices()
}

type labClerk struct{ *kvraft.Clerk }

func makeClerk(ends []*labrpc.ClientEnd) clerk {
	return labClerk{kvraft.MakeClerk(ends)}
}

func (c labClerk) get(key string) string {
	return c.Get(key)
}

func (c labClerk) append(key, text string) bool {
	c.Append(key, text)
	return true
}
