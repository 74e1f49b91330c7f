package upgrade_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

const releaseWithThreeDatabases = `
apiVersion: batch/v1
kind: Job
metadata: {labels: {app: migrations}}
spec: {template: {spec: {containers: [{name: migrations}]}}}
---
# The registry's file has further hosts, and a user name that the kubelet would expand.
apiVersion: v1
kind: ConfigMap
metadata: {labels: {app: registry}}
data:
  config.yml.tpl: |
    database:
      enabled: true
      host: "db"
      user: r$(HOME)
      pool:
        host: other
    redis:
      host: redis
---
apiVersion: apps/v1
kind: Deployment
metadata: {labels: {app: registry}}
spec:
  template:
    spec:
      volumes:
        - name: s
          projected: {sources: [{secret: {name: registry-db, items: [{key: p, path: database_password}]}}]}
---
# Praefect reaches its database through a sidecar, which the preflight does not have.
apiVersion: v1
kind: ConfigMap
metadata: {labels: {app: praefect}}
data:
  config.toml.tpl: |
    [database]
    host = '127.0.0.1'
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {labels: {app: praefect}}
spec: {template: {spec: {containers: [{name: proxy}, {name: praefect}]}}}
---
# OpenBao's URL has a password, which must not be copied.
apiVersion: v1
kind: ConfigMap
metadata: {labels: {app.kubernetes.io/name: openbao}}
data:
  config.json: '{"connection_url": "postgres://u:hunter2@bao:5433/vault"}'
`

func TestPreflightJobGetsTheDatabasesOfRegistryPraefectAndOpenBao(t *testing.T) {
	g := NewWithT(t)
	var release []*unstructured.Unstructured
	for document := range strings.SplitSeq(releaseWithThreeDatabases, "---\n") {
		release = append(release, manifest(t, document))
	}

	job, err := upgrade.Preflight{}.Job(release)
	g.Expect(err).NotTo(HaveOccurred())

	env := typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[0].Env
	g.Expect(env).To(HaveLen(2), "one variable for the databases, and one for the registry's password")
	databases, password := env[0], env[1]
	g.Expect(databases.Value).To(MatchJSON(`{
		"openbao": {"host": "bao", "port": "5433", "database": "vault", "username": "u"},
		"praefect": {},
		"registry": {"host": "db", "username": "r$$(HOME)", "versioned": true}
	}`))
	g.Expect(password.Name).To(Equal("PREFLIGHT_PASSWORD_REGISTRY"))
	g.Expect(password.ValueFrom.SecretKeyRef.Name).To(Equal("registry-db"))
}
