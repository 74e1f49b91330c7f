package judge

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Verdict compares the findings on a change with its outcome.
type Verdict struct {
	// TimeOuts leave it undecided whether the change fails, and whether an error is false. A loss still counts.
	TimeOuts []string
	// FalseErrors predict a loss or a failure that did not happen.
	FalseErrors []Finding
	// Hidden are the errors that were not borne out, while the controller failed on something else, timed out, or
	// deleted the Namespace of their object.
	Hidden []Finding
	// Races are the errors that say that they depend on an order, which the suite cannot force for every pair of
	// controllers.
	Races []Finding
	// Conditional are the losses that name a condition under which they do not happen, such as no manual prune.
	Conditional []Finding
	// Deferred are the errors in a chart that keeps its version, on which only a new cluster fails.
	Deferred []Finding
	// AtNextSync are the errors about an object that every sync deletes, if only a later sync deleted it.
	AtNextSync []Finding
	// Losses are the claims, Namespaces and CRDs that are lost or no longer mounted.
	Losses []string
	// SilentLosses are the losses that no finding names.
	SilentLosses []string
	// Failed says that the controller failed.
	Failed bool
	// Reported says that a finding names what failed.
	Reported bool
	// Blocked says that such a finding is an error.
	Blocked bool
}

// Judge compares findings with what happened.
func Judge(s Scenario, findings []Finding, o *Outcome) Verdict {
	v := Verdict{TimeOuts: o.New.TimeOuts(), Losses: o.losses()}
	v.Failed = len(o.New.Failures) > 0 && len(v.TimeOuts) == 0

	for _, f := range findings {
		isError := f.Severity == "error"
		if v.Failed && f.explainsAny(s, o) {
			v.Reported = true
			v.Blocked = v.Blocked || isError
		}
		if isError && !f.cameTrue(s, o) && !f.cameTrue(s, o.ParentsFirst) {
			v.addUnconfirmedError(s, f, o)
		}
	}

	for _, id := range v.Losses {
		if !slices.ContainsFunc(findings, func(f Finding) bool { return f.predicts(id) }) {
			v.SilentLosses = append(v.SilentLosses, id)
		}
	}
	return v
}

// cameTrue says whether an outcome, which may be nil, has the loss or the failure that the finding predicts.
func (f Finding) cameTrue(s Scenario, o *Outcome) bool {
	return o != nil && (f.confirmed(o) || f.explainsAny(s, o))
}

// addUnconfirmedError records an error that did not come true. It is false unless the outcome has another explanation.
func (v *Verdict) addUnconfirmedError(s Scenario, f Finding, o *Outcome) {
	isLoss := f.Code == string(finding.DataLoss)
	otherOrderTimedOut := o.ParentsFirst != nil && len(o.ParentsFirst.timeOuts()) > 0
	syncedAgain := f.AboutEverySync() && o.NextSync != nil

	switch {
	case len(o.New.Failures) > 0 || otherOrderTimedOut:
		// A failure stops the controller before later steps, so it can hide a second failure or put off a loss.
		v.Hidden = append(v.Hidden, f)
	case !isLoss && slices.Contains(o.Lost, "Namespace "+f.subject().Namespace):
		v.Hidden = append(v.Hidden, f) // Whatever failed there is gone.
	case isLoss && strings.Contains(f.Message, "; nothing ensures that "):
		v.Races = append(v.Races, f)
	case f.isConditionalLoss():
		v.Conditional = append(v.Conditional, f)
	case o.Installed != nil && f.explainsAny(s, &Outcome{New: *o.Installed}):
		v.Deferred = append(v.Deferred, f)
	case syncedAgain && f.confirmed(o.NextSync):
		v.AtNextSync = append(v.AtNextSync, f)
	case syncedAgain && len(o.NextSync.timeOuts()) > 0:
		v.Hidden = append(v.Hidden, f)
	default:
		v.FalseErrors = append(v.FalseErrors, f)
	}
}

// isConditionalLoss says whether a loss depends on something that the scenario does not do, or on a later commit.
func (f Finding) isConditionalLoss() bool {
	predictsLoss := f.Code == string(finding.DataLoss) || f.Code == string(finding.DataDetached)
	waitsForVersion := strings.Contains(f.Message, "once the chart is deployed")

	return predictsLoss && (waitsForVersion || strings.Contains(f.Message, ", unless "))
}

// AboutEverySync says whether a finding predicts the loss in the next sync, and leaves open which commit starts it.
func (f Finding) AboutEverySync() bool {
	return strings.Contains(f.Message, " in every sync, and any commit can start one")
}

func (o *Outcome) losses() []string { return slices.Concat(o.Lost, o.Unmounted) }

func (o *Outcome) timeOuts() []string { return append(o.Old.TimeOuts(), o.New.TimeOuts()...) }

var lossWords = regexp.MustCompile(`(?i)\b(delet|prune|uninstall|recreat|lose|lost)`)

// confirmed says whether the losses of an outcome bear an error out.
func (f Finding) confirmed(o *Outcome) bool {
	if slices.ContainsFunc(o.losses(), f.predicts) {
		return true
	}

	// In a kinder order the claim would have stayed, and its update would have been refused.
	if s := f.subject(); f.Code == string(finding.UpdateRefused) && s.Kind == claimKind {
		return slices.ContainsFunc(o.Lost, func(id string) bool { return strings.HasSuffix(id, "/"+s.Name) })
	}

	// An error of another code tells of the cause, such as a release name that is used twice, and need not name the
	// claim.
	if f.Code != string(finding.DataLoss) && lossWords.MatchString(f.Message) && len(o.Lost) > 0 {
		return true
	}

	// A StatefulSet that is gone leaves its claims behind, where its successor does not find them.
	return f.subject().Kind == "StatefulSet" && len(o.GoneSets) > 0 && slices.ContainsFunc(o.Kept, f.predicts)
}

// subject returns the rendered object of the finding, or else the resource in the file.
func (f Finding) subject() Subject {
	if f.Object.Name != "" {
		return f.Object
	}
	return f.Resource
}

// statement is the message without the advice, which names objects for other reasons.
func (f Finding) statement() string { return strings.Replace(f.Message, f.Remedy, "", 1) }

// names says whether a finding is about an object, or has its kind and name in its message.
func (f Finding) names(o Subject) bool {
	subjects := []Subject{f.Resource, f.Object}
	for _, affected := range f.Affects {
		subjects = append(subjects, affected.Resource)
	}

	isObject := func(s Subject) bool {
		sameNamespace := s.Namespace == o.Namespace || s.Namespace == "" || o.Namespace == ""
		return strings.EqualFold(s.Kind, o.Kind) && s.Name == o.Name && sameNamespace
	}

	kind := regexp.QuoteMeta(o.Kind)
	name := regexp.QuoteMeta(o.Name)
	mention := regexp.MustCompile(`(?i)\b` + kind + ` "?([\w-]+/)?` + name + `($|[^\w/-])`)
	return slices.ContainsFunc(subjects, isObject) || mention.MatchString(f.statement())
}

// predicts says whether the finding tells of the loss of an object: it speaks of a loss, and names the object, or for a
// claim its Namespace or its StatefulSet.
func (f Finding) predicts(id string) bool {
	if f.Code != string(finding.DataLoss) && !lossWords.MatchString(f.statement()) {
		return false
	}

	kind, name, _ := strings.Cut(id, " ")
	lost := subjectOf(kind, name)
	s := f.subject()
	if f.names(lost) {
		return true
	}
	if kind != claimKind || s.Kind == claimKind {
		return false
	}

	// The claims of the StatefulSet "db" have names like "data-db-0".
	ofSet := s.Kind == "StatefulSet" && strings.HasSuffix(strings.TrimRight(lost.Name, "0123456789"), "-"+s.Name+"-")
	if ofSet || s.Kind == "Namespace" && s.Name == lost.Namespace {
		return true
	}

	// The message may also say "claim data", or give a pattern like "data-db-*".
	words := strings.FieldsFunc(f.statement(), func(r rune) bool { return strings.ContainsRune(` /,;:"()`, r) })
	return f.names(Subject{Kind: "claim", Name: lost.Name}) || slices.ContainsFunc(words, func(word string) bool {
		prefix, pattern := strings.CutSuffix(word, "-*")
		return pattern && strings.HasPrefix(lost.Name, prefix+"-")
	})
}
