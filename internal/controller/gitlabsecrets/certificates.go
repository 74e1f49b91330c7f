package gitlabsecrets

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/secretgen"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
)

// notice is how long before it expires a certificate is reported.
const notice = 30 * 24 * time.Hour

// withValidity sets the condition of the certificates, which is absent where there are none. Time alone can change it.
func (p *pass) withValidity(list []metav1.Condition, at condition.Pass) []metav1.Condition {
	if len(p.certificates) == 0 {
		return condition.Without(list, v2alpha1.ConditionCertificatesValid)
	}
	return condition.Merge(list, at, p.validity())
}

func (p *pass) validity() metav1.Condition {
	all := slices.SortedStableFunc(slices.Values(p.certificates), func(a, b secretgen.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	c := metav1.Condition{
		Type: v2alpha1.ConditionCertificatesValid, Status: metav1.ConditionTrue, Reason: v2alpha1.ReasonCertificatesValid,
		Message: fmt.Sprintf("Secret %s: certificate %s is the first to expire, on %s", all[0].Secret, all[0].Key, date(all[0])),
	}
	var findings, renewals []string
	for _, one := range all {
		if p.now.Before(one.NotAfter.Add(-notice)) || slices.Contains(renewals, one.Renewal) {
			continue
		}
		reason, verb := v2alpha1.ReasonCertificateExpiring, "expires"
		if !p.now.Before(one.NotAfter) {
			reason, verb = v2alpha1.ReasonCertificateExpired, "expired"
		}
		if len(findings) == 0 {
			c.Status, c.Reason = metav1.ConditionFalse, reason
		}
		findings = append(findings, fmt.Sprintf("Secret %s: certificate %s %s on %s. %s", one.Secret, one.Key, verb, date(one), one.Renewal))
		renewals = append(renewals, one.Renewal)
	}
	if len(findings) > 0 {
		c.Message = condition.Join(findings)
	}
	return c
}

func date(c secretgen.Certificate) string { return c.NotAfter.UTC().Format(time.DateOnly) }

// warnOfExpiry warns once when a certificate begins to expire, and once when it has.
func (r *Reconciler) warnOfExpiry(p *pass, after *v2alpha1.GitLabSecrets) {
	is := apimeta.FindStatusCondition(after.Status.Conditions, v2alpha1.ConditionCertificatesValid)
	was := apimeta.FindStatusCondition(p.resource.Status.Conditions, v2alpha1.ConditionCertificatesValid)
	if is != nil && is.Status == metav1.ConditionFalse && (was == nil || was.Message != is.Message) {
		r.Events.Eventf(after, nil, corev1.EventTypeWarning, is.Reason, "Reconcile", "%s", is.Message)
	}
}
