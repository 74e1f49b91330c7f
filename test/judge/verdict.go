package judge

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Verdict compares the findings on a change with its outcome.
type Verdict struct {
	// FalseErrors predict a loss or a failure that did not happen.
	FalseErrors []Finding
	// Undecided predict a loss that did not happen while the controller failed. It may happen once the failure is corrected.
	Undecided []Finding
	// SilentLosses are the claims that were lost although no finding says so.
	SilentLosses []string
	// Failed says that the controller failed, Reported that a finding says so, and Blocked that this finding is an error.
	Failed, Reported, Blocked bool
}

// Judge compares findings with what happened.
func Judge(findings []Finding, o *Outcome) Verdict {
	v := Verdict{Failed: len(o.New.Failures) > 0}
	for _, f := range findings {
		isError := f.Severity == "error"
		if f.Code != string(finding.DataLoss) && v.Failed {
			v.Reported, v.Blocked = true, v.Blocked || isError
		}
		// A failure stops the controller before later steps, so it can hide a second failure or put off a loss.
		switch {
		case !isError || f.confirmed(o) || o.ParentsFirst != nil && f.confirmed(o.ParentsFirst):
		case !v.Failed:
			v.FalseErrors = append(v.FalseErrors, f)
		case f.Code == string(finding.DataLoss):
			v.Undecided = append(v.Undecided, f)
		}
	}
	for _, id := range o.Lost {
		if strings.HasPrefix(id, claimKind) && !slices.ContainsFunc(findings, func(f Finding) bool { return f.predicts(id) }) {
			v.SilentLosses = append(v.SilentLosses, id)
		}
	}
	return v
}

var lossWords = regexp.MustCompile(`(?i)\b(delet|prune|uninstall|recreat|lose|lost)`)

// confirmed says whether the outcome of a change that applied bears an error out.
func (f Finding) confirmed(o *Outcome) bool {
	if slices.ContainsFunc(o.Lost, f.predicts) {
		return true
	}
	// In a kinder order the claim would have stayed, and its update would have been refused.
	if s := f.subject(); f.Code == string(finding.UpdateRefused) && s.Kind == claimKind {
		return slices.ContainsFunc(o.Lost, func(id string) bool { return strings.HasSuffix(id, "/"+s.Name) })
	}
	// An error of another code tells of the cause, such as a release name that is used twice, and need not name the claim.
	if f.Code != string(finding.DataLoss) && lossWords.MatchString(f.Message) && len(o.Lost) > 0 {
		return true
	}
	// A StatefulSet that is gone leaves its claims behind, where its successor does not find them.
	return f.subject().Kind == "StatefulSet" && len(o.GoneSets) > 0 && slices.ContainsFunc(o.Kept, f.predicts)
}

func (f Finding) subject() Subject {
	if f.Object.Name != "" {
		return f.Object
	}
	return f.Resource
}

// predicts says whether the finding tells of the loss of an object: it speaks of a deletion, and names the object, or for a
// claim its Namespace or its StatefulSet.
func (f Finding) predicts(id string) bool {
	if f.Code != string(finding.DataLoss) && !lossWords.MatchString(f.Message) {
		return false
	}
	_, name, _ := strings.Cut(id, " ")
	namespace, name, namespaced := strings.Cut(name, "/")
	if !namespaced {
		name = namespace
	}
	s := f.subject()
	switch {
	case s.Kind == "Namespace" && s.Name == namespace, s.Kind == "StatefulSet" && strings.Contains(name, "-"+s.Name+"-"):
		return true
	case s.Kind == claimKind:
		return s.Name == name
	}
	words := strings.FieldsFunc(f.Message, func(r rune) bool { return strings.ContainsRune(` /,;:"()`, r) })
	return s.Name == name || slices.ContainsFunc(words, func(word string) bool {
		prefix, pattern := strings.CutSuffix(word, "-*")
		return strings.TrimSuffix(word, ".") == name || pattern && strings.HasPrefix(name, prefix+"-")
	})
}
