package main

import (
	"strconv"

	"github.com/anishathalye/porcupine"
)

type object struct {
	Name, UID, Color string
	Revision         uint64
	Data             map[string]string
}

type request struct {
	Verb, Name, Color, ExpectedUID string
	Data                           map[string]string
	Expected, Limit                uint64
	DryRun                         bool
	AtLeast, Exactly               *uint64
}

type answer struct {
	Status int
	Reason string
	Object *object
	Items  []object
}

type call struct {
	ID              uint64
	Asked, Answered int64
	Request         request
	Answer          answer
}

// isOpen tells whether the call may take effect at any later time, or never.
func (c call) isOpen() bool { return c.Answer.Status == 0 || c.Answer.Status >= 500 }

func (c call) describesState() bool {
	s := c.Answer.Status
	return s == 200 || s == 201 || s == 404 || s == 409
}

// An open call that never took effect is ordered after this operation.
const endOfHistory = "end"

// state is one ConfigMap. Each write puts the ID of its call into the field "by".
type state struct {
	exists, ended bool
	by, color     string
	uid           string // empty if no answer has shown it
}

type specification struct {
	versions map[string]object // the objects that any answer has shown, by their writer
	writers  map[uint64]string // by revision
	uids     map[string]bool
}

func newModel(calls []call) porcupine.Model {
	spec := specification{map[string]object{}, map[uint64]string{}, map[string]bool{}}
	for _, c := range calls {
		shown := c.Answer.Items
		if c.Answer.Object != nil && !c.Request.DryRun {
			shown = []object{*c.Answer.Object}
		}
		for _, o := range shown {
			spec.versions[o.Data["by"]], spec.writers[o.Revision], spec.uids[o.UID] = o, o.Data["by"], true
		}
	}
	return porcupine.Model{
		Init: func() any { return state{} },
		Step: func(before, input, _ any) (bool, any) { return spec.step(before.(state), input.(call)) },
	}
}

// preconditions tells whether those of the request may hold, and whether they may fail. Both are
// possible if no answer has shown the current version: clients also learn versions from watches.
func (spec specification) preconditions(s state, r request) (hold, fail bool) {
	hold = true
	if version, shown := spec.versions[s.by]; r.Expected != 0 {
		hold = version.Revision == r.Expected || (!shown && spec.writers[r.Expected] == "")
		fail = version.Revision != r.Expected
	}
	if r.ExpectedUID != "" {
		hold = hold && (s.uid == r.ExpectedUID || (s.uid == "" && !spec.uids[r.ExpectedUID]))
		fail = fail || s.uid != r.ExpectedUID
	}
	// Without a precondition on the revision, the server gives up after too many concurrent changes.
	return hold, fail || r.Expected == 0
}

// succeed returns the status of a successful request and the object afterwards. The status is 0 if
// the request cannot succeed.
func (spec specification) succeed(s state, r request) (int, state) {
	hold, _ := spec.preconditions(s, r)
	written := state{exists: true, by: r.Data["by"], color: r.Color, uid: s.uid}
	if written.uid == "" {
		written.uid = spec.versions[written.by].UID
	}
	switch {
	case r.Verb == "create" && !s.exists:
		return 201, written
	case r.Verb == "create" || !s.exists || !hold:
		return 0, s
	case r.Verb == "get":
		return 200, s
	case r.Verb == "delete":
		return 200, state{}
	case r.Verb == "patch" && r.Color == "":
		written.color = s.color
	}
	return 200, written
}

func (spec specification) mayRefuse(s state, c call) bool {
	_, fail := spec.preconditions(s, c.Request)
	create := c.Request.Verb == "create"
	switch strconv.Itoa(c.Answer.Status) + " " + c.Answer.Reason {
	case "404 NotFound":
		return !create && !s.exists
	case "409 AlreadyExists":
		return create && s.exists
	case "409 Conflict":
		return !create && s.exists && fail
	}
	return false
}

// step tells whether the call can take effect now, and returns the next state.
func (spec specification) step(s state, c call) (bool, state) {
	if s.ended || c.Request.Verb == endOfHistory {
		return true, state{ended: true}
	}
	if spec.mayRefuse(s, c) {
		return true, s
	}
	status, after := spec.succeed(s, c.Request)
	if status == 0 || (!c.isOpen() && status != c.Answer.Status) {
		return false, s
	}
	if o := c.Answer.Object; o != nil && (o.Data["by"] != after.by || o.Color != after.color) {
		return false, s
	}
	if c.Request.DryRun {
		return true, s
	}
	return true, after
}
