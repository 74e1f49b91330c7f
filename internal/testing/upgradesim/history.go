// Package upgradesim simulates upgrades: a model of a GitLab instance that performs what decision.Decide says, while
// seeded histories break it and edit it. It checks five laws:
//
//   - Nothing that the operator does after a key was lost separates the instance from its data,
//     and the loss is reported.
//   - No irreversible step begins on an instance that is unwell, or without the way back that the user asked for.
//   - Every state has a way out, and the status names it.
//   - While anything waits, the running version is repaired with the values that are meant for it,
//     or its outage is reported. It is restarted when a password changes.
//   - The manual's procedures work, although hooks take time.
//
// The suite in test/e2e plays some of the histories against the reconciler on the test cluster and compares the states.
package upgradesim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// Kind is what happens in an event.
type Kind string

// What a person does.
const (
	Ask            Kind = "Ask"            // writes the version Text, or follows its minor or major with the type Key
	SetValues      Kind = "SetValues"      // writes the values number N
	AskWithValues  Kind = "AskWithValues"  // does both in one edit
	Toggle         Kind = "Toggle"         // switches the setting Text
	Annotate       Kind = "Annotate"       // sets the annotation Key to Text
	DeleteFailed   Kind = "DeleteFailed"   // deletes the Jobs that have failed
	DeleteService  Kind = "DeleteService"  // deletes the Service of webservice
	LoseAppliedSet Kind = "LoseAppliedSet" // leaves no copy of what was applied, as an earlier operator does
	Release        Kind = "Release"        // makes the chart Text available
)

// What happens only in a history that is not replayable.
const (
	LoseSecret     Kind = "LoseSecret"     // deletes the Secret Text, or with N 1 gives it other keys
	LoseRecord     Kind = "LoseRecord"     // deletes the version record
	DeleteWorkload Kind = "DeleteWorkload" // deletes the workload Text
	Restore        Kind = "Restore"        // drops the status, and with N 0 all but Secrets and records
	Reject         Kind = "Reject"         // lets the cluster refuse later charts, until it is fixed
	SetValuesFrom  Kind = "SetValuesFrom"  // writes the values number N into valuesFrom; the generation stays
	TidyValues     Kind = "TidyValues"     // does the same with values whose effect an upgrade would undo
	NewDefault     Kind = "NewDefault"     // replaces the operator with one that has another default value
	ChangePassword Kind = "ChangePassword" // changes a Secret of every pod but Gitaly's
	EnlargeVolume  Kind = "EnlargeVolume"  // grows Gitaly's volume by the manual; with N 1 the hook fails once
	MoveKeys       Kind = "MoveKeys"       // names another Rails Secret: with N 1 a copy, with N 2 the only copy
)

// What the cluster does. A fault of Jobs hits each one whose pod has not started.
const (
	Progress Kind = "Progress" // rolls out workloads and ends Jobs; a backup fails while Gitaly is down
	Break    Kind = "Break"    // takes the workload Text down until it is repaired
	Mend     Kind = "Mend"     // removes every cause but faulty values, so that Progress gets through
	Fail     Kind = "Fail"
	Hang     Kind = "Hang"
	NoImage  Kind = "NoImage"
	Evict    Kind = "Evict"
	Wait     Kind = "Wait" // lets N minutes pass
)

// What the operator does.
const (
	Reconcile Kind = "Reconcile"
	Settle    Kind = "Settle" // reconciles until nothing changes
	Kill      Kind = "Kill"   // dies after N writes of a reconcile, and starts again
)

// Event is one step of a history.
type Event struct {
	Kind      Kind
	Key, Text string
	N         int
}

// String is short, for the list of a failing history.
func (e Event) String() string { return fmt.Sprintf("%s(%s %s %d)", e.Kind, e.Key, e.Text, e.N) }

// History is an instance that runs the first of its charts, and what happens to it.
type History struct {
	// Charts are in ascending order, and Released are those of them that are available at the start.
	Charts, Released []string
	// RegistryJob says that the charts render a second Job, as for the registry's database, and Hook that they have a
	// Helm hook.
	RegistryJob, Hook bool
	// ExternalGitaly says that a further Gitaly runs outside the release.
	ExternalGitaly bool
	// Replayable says that it can be played on a cluster. Its charts are among the stand-ins, and the operator settles
	// after each event, since the model does not know which call of a reconcile a kill hits. Every Job has a pod at
	// once, and those of an upgrade replace an evicted one. No Secret is lost, and no hook runs out of time, which the
	// API server's clock decides.
	Replayable bool
	Events     []Event
}

// Start is the time at which every history begins, outside the window. It is earlier than any clock of a cluster.
func Start() time.Time { return time.Date(2021, time.January, 4, 12, 0, 0, 0, time.UTC) }

// Apps are the workloads of the model, by their label app.
func Apps() []string { return []string{"gitaly", "webservice", "gitlab-shell"} }

// Generate returns the history of a seed.
func Generate(seed uint64) History {
	r := rand.New(rand.NewPCG(seed, 48))
	h := History{Replayable: seed%4 == 0, RegistryJob: r.IntN(2) == 0, Hook: r.IntN(2) == 0}
	h.Charts = randomCharts(r, h.Replayable)
	h.Released = randomReleased(r, h.Charts)
	h.Events = randomOpening(r, h.Charts)
	h.Events = append(h.Events, randomCourse(r, h)...)

	if h.Replayable {
		h.Events = slices.DeleteFunc(h.Events, func(e Event) bool { return e.Kind == LoseSecret })
		return h
	}

	h.ExternalGitaly = r.IntN(3) == 0
	for range r.IntN(7) {
		h.Events = slices.Insert(h.Events, r.IntN(len(h.Events)), randomLoss(r, h.Charts))
	}
	if r.IntN(4) == 0 {
		position := r.IntN(len(h.Events))
		otherKeys := Event{Kind: LoseSecret, Text: pick(r, railsSecret, hostKeys), N: 1}
		h.Events = slices.Insert(h.Events, position, otherKeys)
	}

	for range r.IntN(6) {
		h.Events = slices.Insert(h.Events, r.IntN(len(h.Events)), randomProcedure(r))
	}
	return h
}

// randomCharts returns ascending chart versions, which cross a major version half of the time.
func randomCharts(r *rand.Rand, replayable bool) []string {
	switch crossesMajor := r.IntN(2) == 0; {
	case !crossesMajor:
		return []string{"10.3.0", "10.4.0", "10.4.1", "10.5.0"}[r.IntN(2):]
	case replayable:
		return []string{"9.11.4", "10.0.2", "10.1.2"}
	default:
		return []string{"9.10.0", "9.10.1", "9.11.0", "10.0.0", "10.0.2", "10.1.0"}
	}
}

// randomReleased returns the charts that are available at the start.
// Only a patch or the last chart comes later, so that no minor is missing on the way.
func randomReleased(r *rand.Rand, charts []string) []string {
	var released []string
	for i, chart := range charts {
		isPatch := i > 0 && minorOf(chart) == minorOf(charts[i-1])
		mayComeLater := isPatch || i == len(charts)-1
		if !mayComeLater || r.IntN(2) == 0 {
			released = append(released, chart)
		}
	}
	return released
}

// randomOpening switches some settings on, lets the instance come to rest, and asks for an upgrade.
func randomOpening(r *rand.Rand, charts []string) []Event {
	var events []Event
	for _, setting := range []string{"window", "backup", "approval", "skipPreflight", "skipBatched"} {
		if r.IntN(4) == 0 || setting == "backup" && r.IntN(2) == 0 {
			events = append(events, Event{Kind: Toggle, Text: setting})
		}
	}

	events = append(events, Event{Kind: Settle}, Event{Kind: Progress}, Event{Kind: Settle})
	return append(events, randomEdit(r, Ask, charts[1:]))
}

// randomCourse returns what happens during the upgrade. The operator gets a turn before most events.
func randomCourse(r *rand.Rand, h History) []Event {
	var events []Event
	toggleSuspend := Event{Kind: Toggle, Text: "suspend"}
	suspended := false
	for range 10 + r.IntN(35) {
		switch n := r.IntN(10); {
		case h.Replayable || n < 6:
			events = append(events, Event{Kind: Settle})
		case n < 8:
			events = append(events, Event{Kind: Reconcile})
		}

		event := randomEvent(r, h.Charts)
		if suspended && r.IntN(3) == 0 { // Little happens to a suspended resource.
			event = toggleSuspend
		}
		if event == toggleSuspend {
			suspended = !suspended
		}
		events = append(events, event)
	}
	return append(events, Event{Kind: Settle})
}

// randomProcedure is routine work of an administrator, which a cluster does not play.
func randomProcedure(r *rand.Rand) Event {
	switch n := r.IntN(10); {
	case n < 3:
		return Event{Kind: pick(r, SetValuesFrom, TidyValues), N: r.IntN(migrationsImageMissing + 1)}
	case n < 6:
		return Event{Kind: ChangePassword}
	case n < 7:
		return Event{Kind: NewDefault}
	case n < 8:
		return Event{Kind: EnlargeVolume, N: r.IntN(2)}
	}
	return Event{Kind: MoveKeys, N: r.IntN(3)}
}

// randomLoss is an event that a cluster does not play.
func randomLoss(r *rand.Rand, charts []string) Event {
	switch n := r.IntN(20); {
	case n < 4:
		return Event{Kind: LoseSecret, Text: pick(r, railsSecret, hostKeys)}
	case n < 6:
		return Event{Kind: LoseRecord}
	case n < 10:
		return Event{Kind: DeleteWorkload, Text: pick(r, Apps()...)}
	case n < 15:
		return Event{Kind: Restore, N: r.IntN(3) / 2}
	case n < 18:
		return Event{Kind: Reject}
	case n < 19:
		return Event{Kind: Toggle, Text: "keptAhead"}
	}
	return Event{Kind: Annotate, Key: v2alpha1.AnnotationReplaceHop, Text: pick(r, charts...)}
}

// randomEdit follows releases one time in three, and writes faulty values one time in four.
func randomEdit(r *rand.Rand, kind Kind, charts []string) Event {
	e := Event{Kind: kind, Text: pick(r, charts...), N: r.IntN(gitalyCrashes)}
	if r.IntN(3) == 0 {
		e.Key = string(pick(r,
			v2alpha1.VersionPatch, v2alpha1.VersionPatch,
			v2alpha1.VersionLatest, v2alpha1.VersionLatest,
			v2alpha1.VersionPrevious, v2alpha1.VersionOldestSupported,
		))
	}
	if r.IntN(4) == 0 {
		e.N = pick(r, gitalyCrashes, webserviceCrashes, migrationsImageMissing)
	}
	return e
}

// randomEvent returns what the cluster or a person does next. The width of each range is the weight of its event.
func randomEvent(r *rand.Rand, charts []string) Event {
	laterCharts := charts[1:]
	switch n := r.IntN(108); {
	case n < 42:
		return Event{Kind: Progress}
	case n < 49:
		return Event{Kind: Wait, N: pick(r, 7, 61, 5*60, 13*60+1)}
	case n < 54:
		return Event{Kind: Break, Text: pick(r, Apps()...)}
	case n < 60:
		return Event{Kind: Mend}
	case n < 68:
		return Event{Kind: pick(r, Fail, Fail, Hang, NoImage, Evict)}
	case n < 74:
		return Event{Kind: Kill, N: r.IntN(5)}
	case n < 84:
		return randomEdit(r, pick(r, Ask, SetValues, AskWithValues), charts)
	case n < 90:
		setting := pick(r, "suspend", "window", "backup", "approval", "skipPreflight", "skipBatched")
		return Event{Kind: Toggle, Text: setting}
	case n < 94:
		key := pick(r, v2alpha1.AnnotationApproveUpgrade, v2alpha1.AnnotationUpgradeNow)
		return Event{Kind: Annotate, Key: key, Text: pick(r, laterCharts...)}
	case n < 97:
		chart := pick(r, laterCharts...)
		step := pick(r, "Preflight", "PreMigrations", "Rollout", "Migrations", "Restart", "BatchedMigrations")
		return Event{Kind: Annotate, Key: v2alpha1.AnnotationIgnoreHealth, Text: chart + "/" + step}
	case n < 100:
		return Event{Kind: Release, Text: pick(r, laterCharts...)}
	case n < 103:
		return Event{Kind: DeleteFailed}
	case n < 106:
		return Event{Kind: DeleteService}
	case n < 107:
		return Event{Kind: LoseAppliedSet}
	default:
		return Event{Kind: LoseSecret, Text: railsSecret}
	}
}

// pick returns one of the choices at random.
func pick[T any](r *rand.Rand, choices ...T) T {
	return choices[r.IntN(len(choices))]
}
