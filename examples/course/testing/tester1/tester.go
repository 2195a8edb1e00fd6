package tester

import (
	"fmt"
	"sync/atomic"

	"6.5840/labrpc"
)

type end struct {
	name string
	end  *labrpc.ClientEnd
}

type Clnt struct{ ends map[string]end }

func (c *Clnt) Call(server, method string, args, reply any) bool {
	return c.ends[server].end.Call(method, args, reply)
}

func ServerName(group, index int) string { return fmt.Sprint(group, "/", index) }

type Persister struct{ state atomic.Value }

func (p *Persister) Save(state, _ []byte) { p.state.Store(state) }

func (p *Persister) ReadSnapshot() []byte { return nil }

func (p *Persister) ReadRaftState() []byte {
	state, _ := p.state.Load().([]byte)
	return state
}

func (p *Persister) Copy() *Persister { return p }
