package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"path/filepath"
)

// checkMetrics refuses a certificate that cannot be used. The server would silently replace a
// missing one with a self-signed one.
func (s *settings) checkMetrics() []error {
	dir := s.options.MetricsCertDir
	if dir == "" {
		return nil
	}
	if !s.options.MetricsSecure {
		return []error{errors.New("--metrics-cert-dir needs --metrics-secure")}
	}
	if _, err := tls.LoadX509KeyPair(filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")); err != nil {
		return []error{fmt.Errorf("--metrics-cert-dir must have tls.crt and tls.key: %w", err)}
	}
	return nil
}
