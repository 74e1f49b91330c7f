package gitlabcore_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A signer is a Secret for signing email, which the configuration reads, and a CA is a ConfigMap of the user.
var mountActions = []string{
	"name a signer", "name a signer", "name a CA", "drop the mounts", "create the mounts",
	"take away the Secret", "take away the key", "take away the ConfigMap",
}

var (
	signerFile   = regexp.MustCompile(`/etc/gitlab/(smime/[\w-]+)`)
	adviceCreate = regexp.MustCompile(`(?:Secret|ConfigMap) ((?:smime|ca)-\d+) (?:does not exist|was deleted|has no key)`)
)

// mountSteps draws a history in which mounts come and go between the other steps. It has no policies, because
// an apply that is refused in part separates pods from their configuration under Helm too.
func mountSteps(seed int) []historyStep {
	random := rand.New(rand.NewPCG(uint64(seed), 1))
	draw := func(actions ...string) historyStep {
		rounds := []int{1, 3, untilRest, untilRest}[random.IntN(4)]
		return historyStep{Action: actions[random.IntN(len(actions))], Pick: random.IntN(1000), Rounds: rounds}
	}

	steps := []historyStep{
		{Action: "name a signer"}, {Action: "name a CA"}, {Action: "create the mounts", Rounds: untilRest},
	}
	for range 3 {
		steps = append(steps,
			draw(mountActions...),
			draw(slices.Concat(otherActions, harmlessActions)...),
			draw("edit", "edit", "upgrade", "restart the operator", "revert", "name a signer"))
	}

	// An upgrade brings a new mount, unless the steps above have already upgraded.
	return append(steps,
		historyStep{Action: "name a signer"},
		historyStep{Action: "create the mounts"},
		historyStep{Action: "upgrade", Pick: 1, Rounds: 2},
		draw("restart the operator", "edit"))
}

func (d declaration) signerName() string { return fmt.Sprintf("smime-%d", d.signer) }

func (d declaration) caName() string { return fmt.Sprintf("ca-%d", d.ca) }

func (d declaration) mountNames() []string {
	if d.noMounts {
		return nil
	}

	var names []string
	if d.signer > 0 {
		names = append(names, d.signerName())
	}
	if d.ca > 0 {
		names = append(names, d.caName())
	}

	return names
}

// mountValues returns the fields of the value "global" that name the mounts.
func (d declaration) mountValues() string {
	email, cas := "null", "null"
	if slices.Contains(d.mountNames(), d.signerName()) {
		email = fmt.Sprintf(`{"smime":{"secretName":%q}}`, d.signerName())
	}
	if slices.Contains(d.mountNames(), d.caName()) {
		cas = fmt.Sprintf(`{"customCAs":[{"configMap":%q}]}`, d.caName())
	}

	return fmt.Sprintf(`"email":%s,"certificates":%s`, email, cas)
}

func (h *history) actOnMounts(ctx context.Context, action string) {
	next := h.declared
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: next.signerName()}}

	switch action {
	case "name a signer":
		next.signer++
		next.noMounts = false
	case "name a CA":
		next.ca++
		next.noMounts = false
	case "drop the mounts":
		next.noMounts = true
		h.reverted = true
	case "create the mounts":
		for _, name := range next.mountNames() {
			h.createMount(ctx, name)
		}
	case "take away the Secret":
		h.remove(ctx, secret)
	case "take away the key":
		h.patch(ctx, secret, `{"data":{"tls.key":null}}`)
	case "take away the ConfigMap":
		h.remove(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: next.caName()}})
	}

	if next != h.declared {
		h.declare(ctx, next)
	}
}

func (h *history) createMount(ctx context.Context, name string) {
	meta := metav1.ObjectMeta{Namespace: h.namespace, Name: name}
	if strings.HasPrefix(name, "ca-") {
		Expect(client.IgnoreAlreadyExists(h.client.Create(ctx, &corev1.ConfigMap{ObjectMeta: meta}))).To(Succeed())
		return
	}

	Expect(client.IgnoreAlreadyExists(h.client.Create(ctx, &corev1.Secret{ObjectMeta: meta}))).To(Succeed())
	h.patch(ctx, &corev1.Secret{ObjectMeta: meta}, `{"stringData":{"tls.key":"x"}}`)
}

func (h *history) mountExists(ctx context.Context, name string) bool {
	if strings.HasPrefix(name, "ca-") {
		return h.get(ctx, name, &corev1.ConfigMap{})
	}

	var secret corev1.Secret
	return h.get(ctx, name, &secret) && secret.Data["tls.key"] != nil
}

// railsTemplates returns the pod templates of those Deployments of webservice and Sidekiq that have pods.
func (h *history) railsTemplates(ctx context.Context) map[string]corev1.PodTemplateSpec {
	templates := map[string]corev1.PodTemplateSpec{}
	for _, name := range []string{webserviceName, sidekiqName} {
		var d appsv1.Deployment
		if h.get(ctx, name, &d) && d.Status.AvailableReplicas > 0 && *d.Spec.Replicas > 0 {
			templates[name] = d.Spec.Template
		}
	}

	return templates
}

// projected returns the signers and CAs that a pod mounts, and the paths of its files from Secrets.
func projected(template corev1.PodTemplateSpec) (names, paths []string) {
	for _, volume := range template.Spec.Volumes {
		if volume.Projected == nil {
			continue
		}

		for _, source := range volume.Projected.Sources {
			if source.ConfigMap != nil {
				names = append(names, source.ConfigMap.Name)
			}
			if source.Secret != nil && strings.HasPrefix(source.Secret.Name, "smime-") {
				names = append(names, source.Secret.Name)
				paths = append(paths, source.Secret.Items[0].Path)
			}
		}
	}

	return names, paths
}

// filesRead returns the files of signers that the live ConfigMaps of a pod read.
func (h *history) filesRead(ctx context.Context, template corev1.PodTemplateSpec) []string {
	var files []string
	for _, volume := range template.Spec.Volumes {
		var configMap corev1.ConfigMap
		if volume.ConfigMap == nil || !h.get(ctx, volume.ConfigMap.Name, &configMap) {
			continue
		}

		for _, match := range signerFile.FindAllStringSubmatch(fmt.Sprint(configMap.Data), -1) {
			files = append(files, match[1])
		}
	}

	return files
}

// judgeMounts checks law G17, given the pod templates and the lowest permitted version before a reconcile.
func (h *history) judgeMounts(ctx context.Context, before map[string]corev1.PodTemplateSpec, floorBefore string) {
	isReady := h.ready(ctx).Status == metav1.ConditionTrue && !h.declared.suspended
	upgradeBegan := floorBefore != "" && h.core(ctx).Status.LastAttemptedVersion != floorBefore

	for name, template := range h.railsTemplates(ctx) {
		mounts, paths := projected(template)
		files := h.filesRead(ctx, template)
		h.judgeRestart(ctx, name)
		if isReady && (!slices.Equal(mounts, h.declared.mountNames()) || !slices.Equal(files, paths)) {
			h.violate("Ready with other mounts: %s has %v and reads %v", name, mounts, files)
		}

		earlier, hadPods := before[name]
		if !hadPods {
			continue
		}
		if missing := h.avoidableMiss(ctx, earlier, mounts); missing != "" && !equality.Semantic.DeepEqual(earlier, template) {
			h.violate("pods were replaced by pods that cannot start: %s needs %s", name, missing)
		}
		if missing := h.avoidableMiss(ctx, earlier, h.declared.mountNames()); missing != "" && upgradeBegan && name == webserviceName {
			h.violate("an upgrade began although %s needs %s", name, missing)
		}
	}

	if isReady {
		h.mountedWhenReady = h.declared.mountNames()
	}
}

// judgeRestart checks that a replaced pod of a Deployment would start with the live ConfigMaps.
func (h *history) judgeRestart(ctx context.Context, name string) {
	var deployment appsv1.Deployment
	Expect(h.get(ctx, name, &deployment)).To(BeTrue())

	template := deployment.Spec.Template
	if deployment.Spec.Paused && h.core(ctx).Status.Upgrade != nil && !isPausedByKubectl(deployment) {
		template = h.pods[name].template
	}

	_, mounted := projected(template)
	for _, file := range h.filesRead(ctx, template) {
		if !slices.Contains(mounted, file) {
			h.violate("a pod cannot restart: %s reads %s, which it does not mount", name, file)
		}
	}

	runsScript := slices.ContainsFunc(template.Spec.InitContainers, func(container corev1.Container) bool {
		return slices.Contains(container.Command, "/config/configure")
	})
	var config corev1.ConfigMap
	if runsScript && h.get(ctx, webserviceConfig, &config) && config.Data["configure"] == "" {
		h.violate("a pod cannot restart: %s runs the script configure, which its ConfigMap has lost", name)
	}
}

// isPausedByKubectl reports whether the second actor has paused a Deployment. The promise does not cover that.
func isPausedByKubectl(deployment appsv1.Deployment) bool {
	return slices.ContainsFunc(deployment.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
		return strings.HasPrefix(entry.Manager, "kubectl") && strings.Contains(entry.FieldsV1.String(), `"f:paused"`)
	})
}

// avoidableMiss returns a needed mount that is missing, or "". As the manual says, a Secret does not count if the
// running pods already name it and may never have had it.
func (h *history) avoidableMiss(ctx context.Context, running corev1.PodTemplateSpec, needed []string) string {
	alreadyNamed, _ := projected(running)
	for _, name := range needed {
		mayNeverHaveExisted := strings.HasPrefix(name, "smime-") && !slices.Contains(h.mountedWhenReady, name)
		if mayNeverHaveExisted && slices.Contains(alreadyNamed, name) {
			continue
		}
		if !h.mountExists(ctx, name) {
			return name
		}
	}

	return ""
}
