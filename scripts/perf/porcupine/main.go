// Checks a history of registers with Porcupine, as the baseline of `npm run bench:porcupine`.
//
// It gives Porcupine every advantage that a careful user could: integer states, a partition for each
// key, a hash of the state, no failed operations, and a typed decoder that reads the file once.
// cspell:ignore jsontext anishathalye
package main

import (
	"bufio"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"log"
	"math"
	"os"

	"github.com/anishathalye/porcupine"
)

// The value of a register that was never written. The generated values are not negative.
const absent = -1

type event struct {
	Process int    `json:"process"`
	Type    string `json:"type"`
	F       string `json:"f"`
	Key     int    `json:"key"`
	Value   value  `json:"value"`
}

// A value is null, a number, or the pair of a cas.
type value [2]int

func (v *value) UnmarshalJSONFrom(decoder *jsontext.Decoder) error {
	isPair := decoder.PeekKind() == '['
	if isPair {
		if _, err := decoder.ReadToken(); err != nil {
			return err
		}
	}
	for at := 0; at == 0 || (isPair && at == 1); at++ {
		text, err := decoder.ReadValue()
		if err != nil {
			return err
		}
		v[at] = parseNumber(text)
	}
	if !isPair {
		return nil
	}
	_, err := decoder.ReadToken()
	return err
}

func parseNumber(text jsontext.Value) int {
	if text.Kind() == 'n' {
		return absent
	}
	number := 0
	for _, digit := range text {
		number = 10*number + int(digit-'0')
	}
	return number
}

// An operation has its result too, so the model needs no separate output.
type operation struct {
	key             int
	kind            byte
	value           value
	isIndeterminate bool
}

var model = porcupine.Model{
	Partition: partitionByKey,
	Init:      func() any { return absent },
	Hash:      func(state any) uint64 { return uint64(state.(int)) },
	Step: func(state, input, _ any) (bool, any) {
		op := input.(*operation)
		switch {
		case op.kind == 'r':
			return state.(int) == op.value[0], state
		case op.kind == 'w':
			return true, op.value[0]
		case state.(int) == op.value[0]:
			return true, op.value[1]
		default:
			return op.isIndeterminate, state
		}
	},
}

func partitionByKey(history []porcupine.Operation) [][]porcupine.Operation {
	var partitions [][]porcupine.Operation
	places := map[int]int{}
	for _, each := range history {
		key := each.Input.(*operation).key
		place, isKnown := places[key]
		if !isKnown {
			place = len(partitions)
			places[key] = place
			partitions = append(partitions, nil)
		}
		partitions[place] = append(partitions[place], each)
	}
	return partitions
}

// readHistory pairs the events of a file. Their lines serve as their times.
func readHistory(file *os.File) ([]porcupine.Operation, error) {
	var history []porcupine.Operation
	calls := map[int]int64{}
	decoder := jsontext.NewDecoder(bufio.NewReaderSize(file, 1<<16), jsontext.AllowDuplicateNames(true))
	var next event
	for line := int64(0); decoder.PeekKind() != 0; line++ {
		if err := json.UnmarshalDecode(decoder, &next); err != nil {
			return nil, err
		}
		isIndeterminate := next.Type == "info"
		if next.Type == "invoke" {
			calls[next.Process] = line
		} else if next.Type == "ok" || (isIndeterminate && next.F != "read") {
			returned := line
			if isIndeterminate {
				returned = math.MaxInt64
			}
			input := &operation{next.Key, next.F[0], next.Value, isIndeterminate}
			history = append(history, porcupine.Operation{Input: input, Call: calls[next.Process], Return: returned})
		}
	}
	return history, nil
}

func main() {
	file, err := os.Open(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	history, err := readHistory(file)
	if err != nil {
		log.Fatal(err)
	}
	if porcupine.CheckOperations(model, history) {
		fmt.Println("VALID")
	} else {
		fmt.Println("INVALID")
	}
}
