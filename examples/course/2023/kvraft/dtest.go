package kvraft

// DtestServices lists the objects whose methods other servers and clerks call.
func (kv *KVServer) DtestServices() []interface{} {
	return []interface{}{kv, kv.rf}
}
