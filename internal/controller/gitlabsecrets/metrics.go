package gitlabsecrets

import (
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/secretgen"
)

// expirations remembers when the certificates of each resource expire, for the metric and to know when a pass has
// something new to say although nothing changed.
type expirations struct {
	mu    sync.Mutex
	known map[types.NamespacedName]dated
}

// dated are certificates and when they were last judged.
type dated struct {
	certificates []secretgen.Certificate
	at           time.Time
}

// note replaces what is known of a resource.
func (e *expirations) note(p *pass) {
	if !p.decided {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.known == nil {
		e.known = map[types.NamespacedName]dated{}
	}
	e.known[client.ObjectKeyFromObject(p.resource)] = dated{p.certificates, p.now}
}

func (e *expirations) forget(resource types.NamespacedName) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.known, resource)
}

// outdated reports whether a certificate began to expire, or expired, since the last pass.
func (e *expirations) outdated(resource types.NamespacedName, now time.Time) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	last := e.known[resource]
	return slices.ContainsFunc(last.certificates, func(one secretgen.Certificate) bool {
		passed := func(moment time.Time) bool { return moment.After(last.at) && !moment.After(now) }
		return passed(one.NotAfter.Add(-notice)) || passed(one.NotAfter)
	})
}

// Metrics returns the metrics of this reconciler: when each certificate expires.
func (r *Reconciler) Metrics() prometheus.Collector { return &r.expirations }

func (e *expirations) description() *prometheus.Desc {
	return prometheus.NewDesc("portcullis_certificate_expiration_timestamp_seconds",
		"When a certificate of a GitLabSecrets expires, in seconds since 1970.", []string{"namespace", "name", "secret", "key"}, nil)
}

// Describe sends what there is to know of the metric.
func (e *expirations) Describe(to chan<- *prometheus.Desc) { to <- e.description() }

// Collect sends the metric of each certificate.
func (e *expirations) Collect(to chan<- prometheus.Metric) {
	e.mu.Lock()
	defer e.mu.Unlock()
	description := e.description()
	for resource, last := range e.known {
		for _, one := range last.certificates {
			to <- prometheus.MustNewConstMetric(description, prometheus.GaugeValue, float64(one.NotAfter.Unix()),
				resource.Namespace, resource.Name, one.Secret, one.Key)
		}
	}
}
