package operator

import (
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

// metricsOptions returns those of the metrics server. A secure one asks the API server who the
// caller is and whether it may get /metrics.
func metricsOptions(options Options) server.Options {
	metrics := server.Options{BindAddress: options.MetricsAddress}
	if options.MetricsSecure {
		metrics.SecureServing = true
		metrics.CertDir = options.MetricsCertDir
		metrics.FilterProvider = filters.WithAuthenticationAndAuthorization
	}
	return metrics
}
