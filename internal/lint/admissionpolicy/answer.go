package admissionpolicy

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Evaluations is the kind of result under which a memo.Cache counts how often a policy was evaluated.
const Evaluations = "answer of an admission policy"

// question is a request that is put to every binding. Its digest is computed only if a binding
// matches, and its defaults only if the answer is not known.
type question struct {
	written validating.Request
	// digest identifies all that a policy sees of the request.
	digest func() memo.Digest
	// defaulted also reports whether the defaults are known.
	defaulted func() (validating.Request, bool)
}

func (r review) question(sent, old *unstructured.Unstructured) question {
	q := question{written: r.request(r.applied, sent, old)}
	written := q.written
	confidential := sync.OnceValue(r.confidential)
	q.digest = sync.OnceValue(func() memo.Digest {
		var before any
		if old != nil && r.unchanged && !r.trial {
			before = "the same"
		} else if old != nil {
			before = old.Object
		}
		schema, _ := r.at.Schema(sent) // It has the defaults. The check of the object reports the error.
		return memo.Sum(
			sent.Object,
			before,
			schema.Digest(),
			written.Resource.Resource,
			r.namespace(sent.GetNamespace()).digest,
			r.applied.Source.Entry.SkipsSubstitution(),
			confidential(),
		)
	})
	q.defaulted = sync.OnceValues(func() (request validating.Request, known bool) {
		request = written
		request.OldObject, _ = r.withDefaults(old)
		request.Object, known = r.withDefaults(sent)
		request.Confidential = confidential()
		return request, known
	})
	return q
}

// answer is what a policy says about a request. Equal requests of all clusters and revisions share it.
type answer struct {
	denials   []denial
	undecided string
}

type denial struct {
	message string
	fields  []values.Path
}

// answer evaluates a policy, unless this run has done so with the same inputs, or it had nothing to
// say about them in an earlier one.
func (r review) answer(
	ctx context.Context,
	policy *validating.Policy,
	q question,
	param parameter,
	match validating.Match,
) (said answer) {
	withFields := match != validating.Possibly || q.written.OldObject != nil // They are costly, and a gap names none.
	key := memo.Sum(Evaluations, policy.Digest(), q.digest(), param.digest, withFields)
	r.cluster.Cache.Holds(key, func() bool {
		said = memo.Shared(r.cluster.Cache, Evaluations, key, func() (answer, bool) {
			return q.evaluate(ctx, policy, param.object, withFields), ctx.Err() == nil
		})
		return len(said.denials) == 0 && said.undecided == "" && ctx.Err() == nil
	})
	return said
}

func (q question) evaluate(
	ctx context.Context,
	policy *validating.Policy,
	param *unstructured.Unstructured,
	withFields bool,
) answer {
	request, _ := q.defaulted()
	verdict := policy.Evaluate(ctx, request, param)
	out := answer{undecided: verdict.Undecided}
	for _, d := range verdict.Denials {
		var fields []values.Path
		if withFields {
			fields = d.Fields()
		}
		isSet := func(at values.Path) bool { return !keepsOldDefault(q.written, request, at) }
		if q.written.OldObject == nil || len(fields) == 0 || slices.ContainsFunc(fields, isSet) {
			out.denials = append(out.denials, denial{d.Message, fields})
		}
	}

	return out
}

// keepsOldDefault reports whether an update leaves a field at the default of the creation, although
// a new object would get another.
func keepsOldDefault(written, defaulted validating.Request, at values.Path) bool {
	if values.At(written.Object.Object, at...) != nil || values.At(written.OldObject.Object, at...) != nil {
		return false
	}
	old := values.At(defaulted.OldObject.Object, at...)
	return old != nil && values.IsScalar(old) && old != values.At(defaulted.Object.Object, at...)
}
