package admissionpolicy

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Evaluations is the name under which a memo.Cache counts the evaluations of admission policies.
const Evaluations = "answer of an admission policy"

// evaluation is the result of one ValidatingAdmissionPolicy for one request and parameter.
// Equal requests of all clusters and revisions share it, so it must not be modified.
type evaluation struct {
	denials []denial
	// undecidedReason says why the policy could not be fully evaluated. It is empty if it could.
	undecidedReason string
}

// denial is one failed validation of a policy.
type denial struct {
	message string
	// fields are the fields of the object that cause the denial, if they are known.
	fields []values.Path
}

// evaluate returns the result of a policy for a request. It uses two caches: a pass is remembered across runs,
// and any other result is shared within this run.
func (s *server) evaluate(
	ctx context.Context,
	compiled *validating.Policy,
	request lazyRequest,
	param parameter,
	match validating.Match,
) evaluation {
	// Finding the fields of a denial is expensive. A binding that only possibly matches results in a note without
	// fields, but an update always needs them for keepsOldDefaults.
	findFields := match != validating.Possibly || request.submitted.OldObject != nil

	cache := s.cluster.Cache
	cacheKey := memo.Sum(Evaluations, compiled.Digest(), request.digest(), param.digest, findFields)

	var result evaluation
	cache.Holds(cacheKey, func() bool {
		result = memo.Shared(cache, Evaluations, cacheKey, func() (evaluation, bool) {
			return evaluateUncached(ctx, compiled, request, param, findFields), ctx.Err() == nil
		})

		passed := len(result.denials) == 0 && result.undecidedReason == ""
		return passed && ctx.Err() == nil
	})

	return result
}

func evaluateUncached(
	ctx context.Context,
	compiled *validating.Policy,
	request lazyRequest,
	param parameter,
	findFields bool,
) evaluation {
	defaulted, _ := request.defaulted() // Unknown defaults only affect the severity, which the review decides.
	verdict := compiled.Evaluate(ctx, defaulted, param.object)

	result := evaluation{undecidedReason: verdict.Undecided}
	for _, failed := range verdict.Denials {
		var fields []values.Path
		if findFields {
			fields = failed.Fields()
		}

		if !keepsOldDefaults(request.submitted, defaulted, fields) {
			result.denials = append(result.denials, denial{message: failed.Message, fields: fields})
		}
	}

	return result
}

// keepsOldDefaults reports whether a denial rests only on defaults that a real update would not apply.
// For example, a new container with the tag "latest" gets imagePullPolicy Always, but an existing container whose tag
// changes to "latest" keeps the IfNotPresent from its creation.
func keepsOldDefaults(submitted, defaulted validating.Request, fields []values.Path) bool {
	if submitted.OldObject == nil || len(fields) == 0 {
		return false
	}

	for _, field := range fields {
		if !hasChangedDefault(submitted, defaulted, field) {
			return false
		}
	}
	return true
}

// hasChangedDefault reports whether neither side of an update sets a scalar field, and their defaults for it differ.
func hasChangedDefault(submitted, defaulted validating.Request, field values.Path) bool {
	if values.At(submitted.Object.Object, field...) != nil || values.At(submitted.OldObject.Object, field...) != nil {
		return false
	}

	oldDefault := values.At(defaulted.OldObject.Object, field...)
	newDefault := values.At(defaulted.Object.Object, field...)
	return oldDefault != nil && values.IsScalar(oldDefault) && oldDefault != newDefault
}
