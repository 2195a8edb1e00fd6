// For the labs since 2025, with the packages raft1 and kvraft1.
package main

import (
	"log"

	kvraft "6.5840/kvraft1"
	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"
	"6.5840/labrpc"
	tester "6.5840/tester1"
)

type persister = tester.Persister

func startServer(ends []*labrpc.ClientEnd, me int, p *persister) []interface{} {
	var services []interface{}
	for _, service := range kvraft.StartKVServer(ends, 0, me, p, maxRaftState) {
		services = append(services, service)
	}
	return services
}

type labClerk struct{ kvtest.IKVClerk }

func makeClerk(ends []*labrpc.ClientEnd) clerk {
	var names []string
	byName := map[string]*labrpc.ClientEnd{}
	for i, end := range ends {
		name := tester.ServerName(0, i)
		names = append(names, name)
		byName[name] = end
	}
	return labClerk{kvraft.MakeClerk(tester.MakeRemoteClnt(byName), names)}
}

func (c labClerk) get(key string) string {
	value, _ := c.getVersion(key)
	return value
}

func (c labClerk) getVersion(key string) (string, rpc.Tversion) {
	value, version, err := c.Get(key)
	if err == rpc.ErrNoKey {
		return "", 0
	}
	if err != rpc.OK {
		log.Fatalf("expected Get to return OK or ErrNoKey, got %q", err)
	}
	return value, version
}

// These labs have only a conditional Put, so an append repeats until no other came between.
func (c labClerk) append(key, text string) bool {
	for {
		value, version := c.getVersion(key)
		if err := c.Put(key, value+text, version); err != rpc.ErrVersion {
			return err == rpc.OK
		}
	}
}
