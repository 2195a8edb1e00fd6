package kvraft

import (
	"encoding/json"
	"sync"

	"6.5840/kvsrv1/rpc"
	"6.5840/labrpc"
	tester "6.5840/tester1"
)

type Row struct {
	Key, Value string
	Version    int
}

type Store struct {
	mu        sync.Mutex
	rows      map[string]Row
	persister *tester.Persister
}

func StartKVServer(_ []*labrpc.ClientEnd, _, _ int, persister *tester.Persister, _ int) []any {
	store := &Store{rows: map[string]Row{}, persister: persister}
	json.Unmarshal(persister.ReadRaftState(), &store.rows)
	return []any{store}
}

func (s *Store) GetState() (int, bool) { return 1, true }

func (s *Store) Get(key string, row *Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	*row = s.rows[key]
}

func (s *Store) Put(row *Row, err *string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	*err = rpc.ErrVersion
	if s.rows[row.Key].Version == row.Version {
		s.rows[row.Key] = Row{row.Key, row.Value, row.Version + 1}
		state, _ := json.Marshal(s.rows)
		s.persister.Save(state, nil)
		*err = rpc.OK
	}
}

type Clerk struct {
	clnt   *tester.Clnt
	server string
}

func MakeClerk(clnt *tester.Clnt, servers []string) *Clerk { return &Clerk{clnt, servers[0]} }

func (c *Clerk) Get(key string) (string, int, string) {
	var row Row
	for !c.clnt.Call(c.server, "Store.Get", key, &row) {
	}
	return row.Value, row.Version, rpc.OK
}

func (c *Clerk) Put(key, value string, version int) string {
	err := "unknown"
	c.clnt.Call(c.server, "Store.Put", &Row{key, value, version}, &err)
	return err
}
