package tester

import "6.5840/labrpc"

// MakeRemoteClnt returns a client that reaches each server through the end of its name.
func MakeRemoteClnt(ends map[string]*labrpc.ClientEnd) *Clnt {
	clnt := &Clnt{ends: map[string]end{}}
	for name, each := range ends {
		clnt.ends[name] = end{name: name, end: each}
	}
	return clnt
}
