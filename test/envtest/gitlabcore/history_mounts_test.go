package gitlabcore_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file has the actors of a history that add and remove what the Rails pods mount.

// A signer is a Secret for signing email, which the configuration reads, and a CA is a ConfigMap of the user.
// The actions mountNew... only name one in the values, so it is missing until createMounts.
var mountActions = []string{
	mountNewSigner, mountNewSigner, mountNewCA, dropMounts, createMounts,
	deleteSignerSecret, deleteSignerKey, deleteCAConfigMap,
}

// mountSteps draws a history in which mounts come and go between the other steps. It has no policies, because
// an apply that is refused in part separates pods from their configuration under Helm too.
func mountSteps(seed int) []historyStep {
	random := rand.New(rand.NewPCG(uint64(seed), 1))
	draw := func(actions ...string) historyStep {
		rounds := drawOne(random, 1, 3, untilIdle, untilIdle)
		return historyStep{Action: drawOne(random, actions...), Pick: random.IntN(maxPick), Rounds: rounds}
	}

	steps := []historyStep{
		{Action: mountNewSigner}, {Action: mountNewCA}, {Action: createMounts, Rounds: untilIdle},
	}

	const mountChanges = 3
	for range mountChanges {
		steps = append(steps,
			draw(mountActions...),
			draw(slices.Concat(interferingActions, harmlessActions)...),
			draw(editValues, editValues, requestUpgrade, restartOperator, revertEdit, mountNewSigner))
	}

	// An upgrade brings a new mount, unless the steps above have already upgraded.
	return append(steps,
		historyStep{Action: mountNewSigner},
		historyStep{Action: createMounts},
		historyStep{Action: requestUpgrade, Target: "10.4.1", Rounds: 2},
		draw(restartOperator, editValues))
}

// signerName is the name of the current signer's Secret.
func (d declaration) signerName() string { return fmt.Sprintf("smime-%d", d.signer) }

// caName is the name of the current CA's ConfigMap.
func (d declaration) caName() string { return fmt.Sprintf("ca-%d", d.ca) }

// mountNames returns the signer and the CA that the pods are to mount.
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

// mountValues returns the values global.email and global.certificates, in YAML.
func (d declaration) mountValues() (email, certificates string) {
	email = "null"
	certificates = "null"
	if slices.Contains(d.mountNames(), d.signerName()) {
		email = fmt.Sprintf("{smime: {secretName: %s}}", d.signerName())
	}

	if slices.Contains(d.mountNames(), d.caName()) {
		certificates = fmt.Sprintf("{customCAs: [{configMap: %s}]}", d.caName())
	}

	return email, certificates
}

// actOnMounts carries out one of the mountActions.
func (h *history) actOnMounts(ctx context.Context, action string) {
	next := h.declared
	secret := &corev1.Secret{ObjectMeta: objectMeta(h.namespace, next.signerName())}

	switch action {
	case mountNewSigner:
		next.signer++
		next.noMounts = false
	case mountNewCA:
		next.ca++
		next.noMounts = false
	case dropMounts:
		next.noMounts = true
		h.migrationsMayRepeat = true
	case createMounts:
		for _, name := range next.mountNames() {
			h.createMount(ctx, name)
		}
	case deleteSignerSecret:
		h.remove(ctx, secret)
	case deleteSignerKey:
		h.patch(ctx, secret, "data: {tls.key: null}")
	case deleteCAConfigMap:
		h.remove(ctx, &corev1.ConfigMap{ObjectMeta: objectMeta(h.namespace, next.caName())})
	}

	if next != h.declared {
		h.declare(ctx, next)
	}
}

// createMount creates a CA, or a signer with its key.
func (h *history) createMount(ctx context.Context, name string) {
	meta := objectMeta(h.namespace, name)
	if strings.HasPrefix(name, "ca-") {
		Expect(client.IgnoreAlreadyExists(h.client.Create(ctx, &corev1.ConfigMap{ObjectMeta: meta}))).To(Succeed())
		return
	}

	Expect(client.IgnoreAlreadyExists(h.client.Create(ctx, &corev1.Secret{ObjectMeta: meta}))).To(Succeed())
	h.patch(ctx, &corev1.Secret{ObjectMeta: meta}, "stringData: {tls.key: x}")
}

// mountExists reports whether a CA, or a signer with its key, exists.
func (h *history) mountExists(ctx context.Context, name string) bool {
	if strings.HasPrefix(name, "ca-") {
		return h.get(ctx, name, &corev1.ConfigMap{})
	}

	var secret corev1.Secret
	return h.get(ctx, name, &secret) && secret.Data["tls.key"] != nil
}
