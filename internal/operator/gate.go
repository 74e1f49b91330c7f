package operator

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/portcullis-operator/portcullis/internal/gitops/admission"
	"github.com/portcullis-operator/portcullis/internal/runtime/certs"
	"github.com/portcullis-operator/portcullis/webhooks"
)

const (
	// verdictTTL bridges the time between the two webhook entries of one request.
	verdictTTL   = 10 * time.Second
	verdictLimit = 1024
	// authoritySecret holds the webhooks' certificate authority.
	authoritySecret = "portcullis-webhook-ca"
)

// gate is the webhook server with its certificate and its readiness, whatever API groups this binary checks.
type gate struct {
	options Options
	config  *rest.Config
	// keeper keeps the operator's own certificate; nil where another program keeps one.
	keeper *certs.Keeper
	// drain delays the manager's stop until the API server no longer calls this pod.
	drain *drain
	// stopping is closed when the manager begins to stop.
	stopping <-chan struct{}
}

func newGate(config *rest.Config, scheme *runtime.Scheme, options Options) (*gate, error) {
	g := &gate{options: options, config: config}
	if options.Webhooks.Port == 0 || options.Webhooks.CertDir != "" {
		return g, nil
	}
	live, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("build a client for the webhook certificate: %w", err)
	}
	g.keeper = certs.New(certs.Options{
		Config: config, Client: live, Namespace: options.Namespace, SecretName: authoritySecret,
		DNSNames: options.Webhooks.DNSNames, Configuration: webhooks.ConfigurationName, Now: options.Now,
	})
	return g, nil
}

// configureTLS sets the certificate of the server, and demands one of its clients where ClientCAs are set.
func (g *gate) configureTLS(c *tls.Config) {
	c.MinVersion = tls.VersionTLS12
	if g.options.Webhooks.ClientCAs != nil {
		c.ClientCAs, c.ClientAuth = g.options.Webhooks.ClientCAs, tls.RequireAndVerifyClientCert
	}
	if g.keeper != nil {
		c.GetCertificate = g.keeper.Certificate
	}
}

// register serves the webhooks of each API group with its reviewer, and those of HelmReleases and Applications unless theirs is nil. Without
// one there is nothing to serve.
func (g *gate) register(mgr manager.Manager, reviewers map[string]webhooks.Reviewer, releases *admission.Reviewer) error {
	if g.options.Webhooks.Port == 0 || len(reviewers) == 0 {
		return nil
	}
	if g.keeper != nil {
		if err := mgr.Add(g.keeper); err != nil {
			return fmt.Errorf("add the keeper of the webhook certificate: %w", err)
		}
	}
	verdicts := &webhooks.Verdicts{TTL: verdictTTL, Limit: verdictLimit, Now: g.options.Now, AdmitUncheckedDryRuns: g.options.Webhooks.AdmitUncheckedDryRuns}
	if err := countSkippedChecks(verdicts); err != nil {
		return err
	}
	server := mgr.GetWebhookServer()
	for group, reviewer := range reviewers {
		for path, handler := range webhooks.Handlers(group, reviewer, verdicts) {
			server.Register(path, g.gracefully(handler))
		}
		if versions, ok := reviewer.(webhooks.VersionReviewer); ok && g.options.Webhooks.ConfigMaps {
			server.Register(webhooks.ConfigMapPath(), g.gracefully(&webhook.Admission{Handler: &webhooks.ConfigMapHandler{Reviewer: versions, Verdicts: verdicts}}))
		}
	}
	if releases != nil {
		ofReleases := &webhooks.Verdicts{TTL: verdictTTL, Limit: verdictLimit, Now: g.options.Now, Unchecked: verdicts.Unchecked}
		for _, path := range webhooks.ReleasePaths() {
			server.Register(path, g.gracefully(&webhook.Admission{Handler: &webhooks.ReleaseHandler{Reviewer: releases, Verdicts: ofReleases}}))
		}
	}
	started := server.StartedChecker()
	if g.options.Webhooks.ClientCAs != nil {
		started = once(started)
	}
	if err := mgr.AddReadyzCheck("webhooks", g.listening(started)); err != nil {
		return fmt.Errorf("add the readiness check of the webhooks: %w", err)
	}
	return nil
}

// gracefully wraps a handler so that stopping the pod fails none of its requests.
func (g *gate) gracefully(handler http.Handler) http.Handler {
	return g.drain.track(finishing(g.stopping, handler))
}

// listening is ready when the webhook certificate is in place and the server answers with it. The certificate is asked
// first: a probe that shakes hands before there is one would only fill the log.
func (g *gate) listening(started healthz.Checker) healthz.Checker {
	return func(r *http.Request) error {
		if g.keeper != nil {
			if err := g.keeper.Check(r); err != nil {
				return fmt.Errorf("serve webhooks: %w", err)
			}
		}
		return started(r)
	}
}

// once asks a check until it succeeds, and not again. Where clients need a certificate, the handshake of every probe would be
// an error in the log.
func once(check healthz.Checker) healthz.Checker {
	var passed atomic.Bool
	return func(r *http.Request) error {
		if passed.Load() {
			return nil
		}
		if err := check(r); err != nil {
			return err
		}
		passed.Store(true)
		return nil
	}
}
