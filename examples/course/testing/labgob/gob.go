// The packages under testing/ have only the names that the adapter uses. They are no solution: the
// store has one server, and no Raft.
package labgob

import "encoding/gob"

var (
	NewEncoder = gob.NewEncoder
	NewDecoder = gob.NewDecoder
)
