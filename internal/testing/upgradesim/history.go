// Package upgradesim simulates upgrades: a model of a GitLab instance that performs what decision.Decide says, while seeded
// histories break it and edit it. It checks three laws:
//
//   - No irreversible step begins on an instance that is unwell, or without the way back that the user asked for.
//   - Every state has a way out, and the status names it.
//   - While anything waits, the running version is repaired, or its outage is reported.
//
// The suite in test/envtest/gitlabcore plays some of the histories against the reconciler and compares the states.
package upgradesim

import (
	"fmt"
	"math/rand/v2"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// Kind is what happens in an event.
type Kind string

// What a person does.
const (
	Ask            Kind = "Ask"            // writes the version Text
	SetValues      Kind = "SetValues"      // writes the values number N
	AskWithValues  Kind = "AskWithValues"  // does both in one edit
	Toggle         Kind = "Toggle"         // switches the setting Text
	Annotate       Kind = "Annotate"       // sets the annotation Key to Text
	DeleteFailed   Kind = "DeleteFailed"   // deletes the Jobs that have failed
	DeleteService  Kind = "DeleteService"  // deletes the Service of webservice
	LoseAppliedSet Kind = "LoseAppliedSet" // leaves no copy of what was applied, as an earlier operator does
)

// What the cluster does. A fault of Jobs hits each one that has no pod yet.
const (
	Progress Kind = "Progress" // rolls out the workloads and ends the Jobs that can run. A backup fails while Gitaly is down
	Break    Kind = "Break"    // takes the workload Text down until it is repaired
	Mend     Kind = "Mend"     // removes every cause, so that Progress gets through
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
	Charts []string
	// RegistryJob says that the charts render a second Job, as for the registry's database.
	RegistryJob bool
	Events      []Event
}

// Start is the time at which every history begins, outside the window.
func Start() time.Time { return time.Date(2027, time.January, 4, 12, 0, 0, 0, time.UTC) }

// Apps are the workloads of the model, by their label app.
func Apps() []string { return []string{"gitaly", "webservice", "gitlab-shell"} }

// Replayable reports whether the history of a seed can be played against the reconciler. Its charts are among the stand-ins, and the
// operator settles after each event, since the model does not know which call of a reconcile a kill hits.
func Replayable(seed uint64) bool { return seed%4 == 0 }

// Generate returns the history of a seed.
func Generate(seed uint64) History {
	r := rand.New(rand.NewPCG(seed, 48))
	h := History{Charts: []string{"10.3.0", "10.4.0", "10.4.1", "10.5.0"}[r.IntN(2):]}
	if !Replayable(seed) {
		if h.RegistryJob = r.IntN(2) == 0; r.IntN(2) == 0 {
			h.Charts = []string{"9.10.0", "9.10.1", "9.11.0", "10.0.0", "10.0.2", "10.1.0"}
		}
	}
	for _, setting := range []string{"window", "backup", "approval", "skipPreflight", "skipBatched"} {
		if r.IntN(4) == 0 || setting == "backup" && r.IntN(2) == 0 {
			h.Events = append(h.Events, Event{Kind: Toggle, Text: setting})
		}
	}
	h.Events = append(h.Events, Event{Kind: Settle}, Event{Kind: Ask, Text: h.Charts[1+r.IntN(len(h.Charts)-1)]})
	for range 10 + r.IntN(35) {
		switch n := r.IntN(10); {
		case Replayable(seed) || n < 6:
			h.Events = append(h.Events, Event{Kind: Settle})
		case n < 8:
			h.Events = append(h.Events, Event{Kind: Reconcile})
		}
		h.Events = append(h.Events, randomEvent(r, h.Charts))
	}
	h.Events = append(h.Events, Event{Kind: Settle})
	return h
}

func randomEvent(r *rand.Rand, charts []string) Event {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	n := r.IntN(100)
	switch {
	case n < 40:
		return Event{Kind: Progress}
	case n < 47:
		return Event{Kind: Wait, N: []int{7, 61, 5 * 60, 13*60 + 1}[r.IntN(4)]}
	case n < 52:
		return Event{Kind: Break, Text: pick(Apps()...)}
	case n < 58:
		return Event{Kind: Mend}
	case n < 66:
		return Event{Kind: []Kind{Fail, Fail, Hang, NoImage, Evict}[r.IntN(5)]}
	case n < 72:
		return Event{Kind: Kill, N: r.IntN(5)}
	case n < 80:
		return Event{Kind: []Kind{Ask, SetValues, AskWithValues}[r.IntN(3)], Text: pick(charts...), N: r.IntN(3)}
	case n < 86:
		return Event{Kind: Toggle, Text: pick("suspend", "window", "backup", "approval", "skipPreflight", "skipBatched")}
	case n < 90:
		return Event{Kind: Annotate, Key: pick(v2alpha1.AnnotationApproveUpgrade, v2alpha1.AnnotationUpgradeNow), Text: pick(charts[1:]...)}
	case n < 93:
		return Event{Kind: Annotate, Key: v2alpha1.AnnotationIgnoreHealth,
			Text: pick(charts[1:]...) + "/" + pick("Preflight", "PreMigrations", "Rollout", "Migrations", "Restart", "BatchedMigrations")}
	}
	return Event{Kind: []Kind{DeleteFailed, DeleteFailed, DeleteFailed, DeleteService, DeleteService, DeleteService, LoseAppliedSet}[n-93]}
}

// Values returns the chart values of a number.
func Values(n int) *apiextensionsv1.JSON {
	return &apiextensionsv1.JSON{Raw: fmt.Appendf(nil,
		`{"shared-secrets":{"enabled":false},"prometheus":{"install":false},"global":{"extraEnv":{"NUMBER":"v%[1]d"}},`+
			`"gitlab":{"gitaly":{"nodeSelector":{"number":"v%[1]d"}},"toolbox":{"backups":{"objectStorage":{"config":{"secret":"storage","key":"connection"}}}}}}`, n)}
}

// Edit makes the change of an event to a resource, and reports whether the event is one.
func (e Event) Edit(core *v2alpha1.GitLabCore) bool {
	switch e.Kind {
	case Ask:
		core.Spec.Version.Version = e.Text
	case SetValues:
		core.Spec.Chart = &v2alpha1.Chart{Values: Values(e.N)}
	case AskWithValues:
		core.Spec.Version.Version, core.Spec.Chart = e.Text, &v2alpha1.Chart{Values: Values(e.N)}
	case Toggle:
		toggle(&core.Spec, e.Text)
	case Annotate:
		metav1.SetMetaDataAnnotation(&core.ObjectMeta, e.Key, e.Text)
	default:
		return false
	}
	return true
}

func toggle(spec *v2alpha1.GitLabCoreSpec, setting string) {
	u := spec.Upgrade
	switch setting {
	case "suspend":
		spec.Suspend = !spec.Suspend
	case "approval":
		u.RequireApproval = !u.RequireApproval
	case "skipPreflight":
		u.SkipPreflight = !u.SkipPreflight
	case "skipBatched":
		u.SkipBatchedMigrationCheck = !u.SkipBatchedMigrationCheck
	case "backup":
		u.Backup = &v2alpha1.BackupBeforeUpgrade{Enabled: u.Backup == nil || !u.Backup.Enabled}
	case "window":
		if u.Window != nil {
			u.Window = nil
		} else {
			u.Window = &v2alpha1.MaintenanceWindow{Schedule: "0 1 * * *", Duration: "8h"}
		}
	}
}

// State is what the model and a cluster have to agree on.
type State struct {
	// Version is the chart that is applied, and Floor the last one that was begun.
	Version, Floor string
	// Hop, Step and ValuesHeld are those of status.upgrade.
	Hop        string
	Step       v2alpha1.UpgradeStep
	ValuesHeld bool
	// Reason is that of the condition Progressing, while a hop waits or runs and the resource is not suspended.
	Reason string
	// Jobs are those of upgrades, each as "version step state", sorted.
	Jobs []string
	// Service says that the Service of webservice exists, and Outage that its absence is reported.
	Service, Outage bool
}
