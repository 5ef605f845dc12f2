// Checks a history of `shoal chaos check --export-history` with Porcupine.
//
//	porcupine HISTORY
//
// It knows only the calls and their answers, not the order of revisions, and searches for an order
// that explains them. Exit codes: 0 linearizable, 1 not linearizable, 2 wrong use, 3 no result in time.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

const searchTimeout = time.Minute // for each object

func readCalls(path string) ([]call, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var calls []call
	for decoder := json.NewDecoder(file); ; {
		var next call
		if err := decoder.Decode(&next); err == io.EOF {
			return calls, nil
		} else if err != nil {
			return nil, err
		}
		calls = append(calls, next)
	}
}

// readOf returns the get that a complete list implies for one object.
func readOf(list call, name string) call {
	get := call{Asked: list.Asked, Answered: list.Answered, Request: request{Verb: "get", Name: name}}
	get.Answer = answer{Status: 404, Reason: "NotFound"}
	for _, item := range list.Answer.Items {
		if item.Name == name {
			get.Answer = answer{Status: 200, Object: &item}
		}
	}
	return get
}

// operationsByObject leaves out reads that may be stale, and calls that neither read nor wrote.
func operationsByObject(calls []call) map[string][]porcupine.Operation {
	operations := map[string][]porcupine.Operation{}
	add := func(c call) {
		end := c.Answered
		if c.isOpen() {
			end = math.MaxInt64
		}
		operations[c.Request.Name] = append(operations[c.Request.Name],
			porcupine.Operation{Input: c, Call: c.Asked, Return: end})
	}
	var lists []call
	for _, c := range calls {
		r := c.Request
		switch {
		case r.AtLeast != nil || r.Exactly != nil:
		case r.Verb == "list":
			if c.Answer.Status == 200 && r.Color == "" && r.Limit == 0 {
				lists = append(lists, c)
			}
		case c.isOpen() && r.Verb != "get" && !r.DryRun, c.describesState():
			add(c)
		}
	}
	for name := range operations {
		for _, list := range lists {
			add(readOf(list, name))
		}
		operations[name] = append(operations[name], porcupine.Operation{
			Input: call{Request: request{Verb: endOfHistory}}, Call: math.MaxInt64 - 2, Return: math.MaxInt64 - 1})
	}
	return operations
}

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: porcupine HISTORY")
		os.Exit(2)
	}
	calls, err := readCalls(os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	model, operations, code := newModel(calls), operationsByObject(calls), 0
	for _, name := range slices.Sorted(maps.Keys(operations)) {
		result := porcupine.CheckOperationsTimeout(model, operations[name], searchTimeout)
		fmt.Printf("%s: %d operations: %s\n", name, len(operations[name])-1, result)
		if result == porcupine.Illegal {
			os.Exit(1)
		}
		if result == porcupine.Unknown {
			code = 3
		}
	}
	os.Exit(code)
}
