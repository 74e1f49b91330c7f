package chart

import (
	"errors"
	"fmt"
	"strings"
)

// The causes a Problem can have, for errors.Is.
var (
	// ErrTooLarge is a chart past one of its Limits.
	ErrTooLarge = errors.New("too large")
	// ErrUnsafeName is a file or chart name that could point outside the chart: absolute, with "." or "..", or not text.
	ErrUnsafeName = errors.New("unsafe name")
	// ErrNoFile is an entry that is no regular file: a link, a device, a pipe.
	ErrNoFile = errors.New("not a regular file")
	// ErrUnreadable is content that is damaged or no chart at all.
	ErrUnreadable = errors.New("unreadable")
	// ErrLFSPointer is an archive that Git LFS has not downloaded.
	ErrLFSPointer = fmt.Errorf("%w", ErrUnreadable)
	// ErrDuplicate is a name or a chart version that is a duplicate with different content.
	ErrDuplicate = errors.New("duplicate")
)

// Problem is an entry of the catalogue, or a set of files, that cannot be used as a chart.
//
//nolint:errname // it is a finding of the catalogue first, and an error where one chart is all that was asked for
type Problem struct {
	// Entry is the name of the file or folder in the catalogue; empty when the files came from elsewhere.
	Entry string
	// Sentence says in plain words what is wrong.
	Sentence string
	// Cause is one of the Err values of this package.
	Cause error
	// OfDefaults and OfDependencies say that Helm refuses a values.yaml, or what Chart.yaml says about dependencies.
	OfDefaults, OfDependencies bool
}

// Error returns the entry and the sentence.
func (p *Problem) Error() string {
	if p.Entry == "" {
		return p.Sentence
	}
	return p.Entry + ": " + p.Sentence
}

// Unwrap returns the cause.
func (p *Problem) Unwrap() error { return p.Cause }

func problem(cause error, format string, args ...any) *Problem {
	return &Problem{Sentence: fmt.Sprintf(format, args...), Cause: cause}
}

// in returns err as a Problem of the named entry.
func in(entry string, err error) *Problem {
	if p, ok := errors.AsType[*Problem](err); ok {
		return &Problem{Entry: entry, Sentence: p.Sentence, Cause: p.Cause}
	}
	return &Problem{Entry: entry, Sentence: err.Error(), Cause: ErrUnreadable}
}

// NotFoundError says that no chart of that name and version is at hand.
type NotFoundError struct {
	// Ref is what was asked for.
	Ref Ref
	// Available are the versions of that chart there are, the nearest one first.
	Available []string
	// Names are the charts there are, when none has the name that was asked for.
	Names []string
	// MayExist says that a repository may have it by now: its index was read a while ago, or never.
	MayExist bool
	// AwaitsIndex says that the index is being read again, and that the last read did not fail.
	AwaitsIndex bool
}

// PendingError says that a chart is in a repository and not on disk yet.
type PendingError struct {
	// Ref is what was asked for.
	Ref Ref
	// Err is why the last pull of it failed; nil while none did.
	Err error
}

// Error says that the chart is being pulled, or why it could not be.
func (e *PendingError) Error() string {
	if e.Err != nil {
		return fmt.Sprintf("chart %s cannot be pulled: %v", e.Ref, e.Err)
	}
	return fmt.Sprintf("chart %s is being pulled", e.Ref)
}

// Unwrap returns why the last pull failed.
func (e *PendingError) Unwrap() error { return e.Err }

// IndexError says that the index of a chart repository has not been read yet, so that nothing is known of its versions.
type IndexError struct {
	// Repository is its address, without credentials.
	Repository string
	// Err is why it could not be read; nil while it is being read for the first time.
	Err error
}

// Error says that the index is being read, or why it could not be.
func (e *IndexError) Error() string {
	if e.Err != nil {
		return fmt.Sprintf("the index of chart repository %s cannot be read: %v", e.Repository, e.Err)
	}
	return fmt.Sprintf("the index of chart repository %s is being read", e.Repository)
}

// Unwrap returns why it could not be read.
func (e *IndexError) Unwrap() error { return e.Err }

// nearestShown is how many versions an error names; the whole list is in Available.
const nearestShown = 5

// Error names the chart that is missing and the nearest ones that are there.
func (e *NotFoundError) Error() string {
	switch {
	case len(e.Available) > 0:
		shown := e.Available[:min(nearestShown, len(e.Available))]
		return fmt.Sprintf("chart %s not found; available: %s", e.Ref, strings.Join(shown, ", "))
	case len(e.Names) > 0:
		return fmt.Sprintf("chart %s not found; available charts: %s", e.Ref, strings.Join(e.Names, ", "))
	default:
		return fmt.Sprintf("chart %s not found; there are no charts", e.Ref)
	}
}

// notLoaded returns the problem for an error of Helm's loader, whose words alone tell which part it refuses.
func notLoaded(what string, err error) *Problem {
	p := problem(ErrUnreadable, "%s: %v", what, err)
	p.OfDefaults, p.OfDependencies = strings.Contains(err.Error(), "values.yaml"), strings.Contains(err.Error(), "dependenc")
	return p
}
