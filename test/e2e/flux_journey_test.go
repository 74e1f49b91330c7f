//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/flux"
)

const (
	// valuesOf9 rely on the Ingress that chart 9 has by default, and turn off the servers that it bundles.
	valuesOf9 = `{postgresql: {install: false}, redis: {install: false},
      global: {minio: {enabled: false}, ingress: {class: nginx, configureCertmanager: false, tls: {secretName: tls}}}}`
	// valuesOf10 add what the way to 10.3.0 needs.
	valuesOf10 = `{postgresql: {install: false}, redis: {install: false},
      gitlab: {toolbox: {backups: {objectStorage: {config: {secret: servers, key: s3cfg}}}}},
      global: {minio: {enabled: false}, ingress: {enabled: true, class: nginx, configureCertmanager: false, tls: {secretName: tls}}}}`
	configSource = `{operator.gitlab.com/config-source: "true"}`
)

func valuesConfigMap(ns, labels, text string) string {
	return fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: values, namespace: %s, labels: %s}\ndata:\n  values.yaml: |\n    %s\n", ns, labels, text)
}

// patched applies a merge patch to a manifest.
func patched(manifest, patch string) string {
	GinkgoHelper()
	var object, change map[string]any
	Expect(yaml.Unmarshal([]byte(manifest), &object)).To(Succeed())
	Expect(yaml.Unmarshal([]byte(patch), &change)).To(Succeed())
	text, err := yaml.Marshal(values.MergePatch(object, change))
	Expect(err).NotTo(HaveOccurred())
	return string(text)
}

// chartsFrom9 is a folder with the charts from 9.11.4 to 10.3.0: the published ones, or their stand-ins.
func chartsFrom9() string {
	GinkgoHelper()
	if folder := os.Getenv("PUBLISHED_CHARTS"); folder != "" {
		needsArchive(folder, "9.11.4")
		return folder
	}
	folder := GinkgoT().TempDir()
	Expect(charts.WriteArchives(folder, charts.Published()...)).To(Succeed())
	return folder
}

var errNoRoute = errors.New("no Ingress serves gitlab.example.com")

// route fails unless an Ingress sends the hostname to a Service that exists.
func route(ctx context.Context, ns string) error {
	var list networkingv1.IngressList
	if err := cluster.List(ctx, &list, client.InNamespace(ns)); err != nil {
		return err
	}
	for _, ingress := range list.Items {
		for _, rule := range ingress.Spec.Rules {
			if rule.Host == "gitlab.example.com" && rule.HTTP != nil {
				return cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: rule.HTTP.Paths[0].Backend.Service.Name}, &corev1.Service{})
			}
		}
	}
	return errNoRoute
}

// watchRoute looks at the route until the spec ends. The channel has the first failure.
func watchRoute(ctx context.Context, ns string) <-chan error {
	lost := make(chan error, 1)
	go func() {
		for ; ctx.Err() == nil; time.Sleep(250 * time.Millisecond) {
			if err := route(ctx, ns); err != nil {
				lost <- err
				return
			}
		}
	}()
	return lost
}

// storedData identifies the values of the Secrets and the claims of a namespace.
func storedData(ctx context.Context, ns string) map[string]string {
	GinkgoHelper()
	var claims corev1.PersistentVolumeClaimList
	Expect(cluster.List(ctx, &claims, client.InNamespace(ns))).To(Succeed())
	Expect(claims.Items).NotTo(BeEmpty())
	data := secretDigests(ctx, ns)
	for _, claim := range claims.Items {
		data["claim "+claim.Name] = fmt.Sprint(claim.UID, claim.DeletionTimestamp)
	}
	return data
}

// readyNow reads a GitLabCore once, at a moment when Flux says that it is ready.
func readyNow(ctx context.Context, ns, name, version string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	core := &v2alpha1.GitLabCore{}
	Expect(cluster.Get(ctx, client.ObjectKey{Namespace: ns, Name: name}, core)).To(Succeed())
	Expect(apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionReady)).To(BeTrue(), "%+v", core.Status.Conditions)
	Expect(core.Status.ObservedGeneration).To(Equal(core.Generation))
	Expect(core.Status.Version).To(Equal(version))
	return core
}

var _ = Describe("A GitLab that only Git commits change", Label("flux"), func() {
	It("goes from a HelmRelease of 9.11.4 to a GitLabCore of 10.3.0, and keeps its route and its data", func(ctx context.Context) {
		if os.Getenv("PORTCULLIS") == "" {
			Skip("PORTCULLIS names that command (task test:e2e)")
		}
		server, folder, ns := fluxServer(), chartsFrom9(), namespace(ctx)
		url, err := server.ServeCharts("gitlab", folder)
		Expect(err).NotTo(HaveOccurred())
		serveWebhooks(ctx, folder, namespace(ctx))
		DeferCleanup(kill, managerWith([]string{"--webhook-port", "0", "--watch-namespaces", ns}, "HELM_CHARTS="+folder))
		git := newGitOps(ctx, server, ns, url)
		helmRelease := git.manifest("gitlab-helmrelease.yaml")
		files := flux.Files{"surroundings.yaml": git.manifest("gitlab-surroundings.yaml")}
		commit := func(gitlab, configMap string) string {
			GinkgoHelper()
			files["gitlab.yaml"], files["values.yaml"] = gitlab, configMap
			return git.commit(ctx, files)
		}

		By("installing the HelmRelease")
		git.lands(ctx, commit(helmRelease, valuesConfigMap(ns, "{}", valuesOf9)))
		lost, data := watchRoute(ctx, ns), storedData(ctx, ns)
		intact := func() {
			GinkgoHelper()
			Expect(route(ctx, ns)).To(Succeed())
			Expect(lost).NotTo(Receive())
			now := storedData(ctx, ns)
			for key, digest := range data {
				Expect(now).To(HaveKeyWithValue(key, digest))
			}
			maps.Copy(data, now)
		}

		By("importing it")
		checkout := GinkgoT().TempDir()
		for name, text := range files {
			Expect(os.WriteFile(filepath.Join(checkout, name), []byte(text), 0o600)).To(Succeed())
		}
		core := string(output(ctx, "PORTCULLIS", "import", "gitlab", checkout, "--charts", folder))
		of9, of10 := valuesConfigMap(ns, configSource, valuesOf9), valuesConfigMap(ns, configSource, valuesOf10)

		By("refusing to replace it in one commit, which would uninstall it")
		git.fails(ctx, commit(core, of9), "is not suspended")
		intact()

		By("handing it over in two")
		git.lands(ctx, commit(strings.Replace(helmRelease, "suspend: false", "suspend: true", 1), of9))
		git.lands(ctx, commit(core, of9))
		uid := readyNow(ctx, ns, "instance", "9.11.4").UID
		runs := func(version string) *v2alpha1.GitLabCore {
			GinkgoHelper()
			live := readyNow(ctx, ns, "instance", version)
			Expect(live.UID).To(Equal(uid))
			Expect(live.DeletionTimestamp).To(BeNil())
			intact()
			return live
		}
		runs("9.11.4")

		By("refusing a bad value and a downgrade")
		templates := podTemplates(ctx, ns)
		git.fails(ctx, commit(patched(core, `spec: {chart: {values: {gitlab: {webservice: {minReplicas: many}}}}}`), of9), "minReplicas")
		git.fails(ctx, commit(patched(core, `spec: {version: {version: 9.11.3}}`), of9), "VersionDowngrade")
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		intact()

		By("upgrading, together with the edit of the ConfigMap that this needs")
		core = patched(core, `spec: {version: {version: 10.3.0}}`)
		git.lands(ctx, commit(core, of10))
		runs("10.3.0")

		By("suspending it, and committing more")
		git.lands(ctx, commit(patched(core, `spec: {suspend: true}`), of10))
		core = patched(core, `spec: {chart: {values: {global: {extraEnv: {AFTER_RESUME: "yes"}}}}}`)
		git.lands(ctx, commit(patched(core, `spec: {suspend: true}`), of10))
		Expect(apimeta.IsStatusConditionTrue(runs("10.3.0").Status.Conditions, v2alpha1.ConditionSuspended)).To(BeTrue())
		Expect(fmt.Sprint(podTemplates(ctx, ns))).NotTo(ContainSubstring("AFTER_RESUME"))

		By("resuming it")
		git.lands(ctx, commit(core, of10))
		runs("10.3.0")
		Expect(fmt.Sprint(podTemplates(ctx, ns))).To(ContainSubstring("AFTER_RESUME"))
	}, NodeTimeout(30*time.Minute))
})
