package upgrade_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

func TestThePreflightGetsTheDatabasesOfOtherComponents(t *testing.T) {
	var objects []*unstructured.Unstructured
	for _, text := range []string{
		`{apiVersion: batch/v1, kind: Job, metadata: {labels: {app: migrations}}, spec: {template: {spec: {containers: [{name: migrations}]}}}}`,
		`{apiVersion: v1, kind: ConfigMap, metadata: {labels: {app: registry}},
  data: {config.yml.tpl: "database:\n  enabled: true\n  host: \"db\"\n  user: r$(HOME)\n  pool:\n    host: other\nredis:\n  host: redis\n"}}`,
		`{apiVersion: apps/v1, kind: Deployment, metadata: {labels: {app: registry}},
  spec: {template: {spec: {volumes: [{name: s, projected: {sources: [{secret: {name: registry-db, items: [{key: p, path: database_password}]}}]}}]}}}}`,
		`{apiVersion: v1, kind: ConfigMap, metadata: {labels: {app: praefect}}, data: {config.toml.tpl: "[database]\nhost = '127.0.0.1'\n"}}`,
		`{apiVersion: apps/v1, kind: StatefulSet, metadata: {labels: {app: praefect}}, spec: {template: {spec: {containers: [{name: proxy}, {name: praefect}]}}}}`,
		`{apiVersion: v1, kind: ConfigMap, metadata: {labels: {app.kubernetes.io/name: openbao}}, data: {config.json: '{"connection_url": "postgres://u:hunter2@bao:5433/vault"}'}}`,
	} {
		objects = append(objects, manifest(t, text))
	}
	job, err := upgrade.Preflight{}.Job(objects)
	if err != nil {
		t.Fatal(err)
	}
	env := typed[batchv1.Job](t, job).Spec.Template.Spec.Containers[0].Env
	const want = `{"openbao":{"host":"bao","port":"5433","database":"vault","username":"u"},"praefect":{},"registry":{"host":"db","username":"r$$(HOME)","versioned":true}}`
	if diff := cmp.Diff(want, env[0].Value); diff != "" {
		t.Errorf("databases (-want +got):\n%s", diff)
	}
	if len(env) != 2 || env[1].Name != "PREFLIGHT_PASSWORD_REGISTRY" || env[1].ValueFrom.SecretKeyRef.Name != "registry-db" {
		t.Errorf("passwords: %v", env[1:])
	}
}
