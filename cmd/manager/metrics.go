package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"path/filepath"
)

// checkMetrics validates --metrics-cert-dir at startup. Without this check, the metrics server would silently fall back
// to a self-signed certificate if the files are missing.
func (s *settings) checkMetrics() []error {
	certDir := s.options.MetricsCertDir
	if certDir == "" {
		return nil
	}
	if !s.options.MetricsSecure {
		return []error{errors.New("--metrics-cert-dir needs --metrics-secure")}
	}

	certFile := filepath.Join(certDir, "tls.crt")
	keyFile := filepath.Join(certDir, "tls.key")
	if _, err := tls.LoadX509KeyPair(certFile, keyFile); err != nil {
		return []error{fmt.Errorf("--metrics-cert-dir must have tls.crt and tls.key: %w", err)}
	}
	return nil
}
