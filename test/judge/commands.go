package judge

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

var (
	shellWord      = regexp.MustCompile(`'[^']*'|\S+`)
	kubectlCommand = regexp.MustCompile(`^kubectl (delete|patch|annotate) `)
	fluxCommand    = regexp.MustCompile(`^flux reconcile (kustomization|helmrelease) (\S+) -n (\S+)( --force)?$`)
	argoCommand    = regexp.MustCompile(`^argocd app sync (\S+)/(\S+)( --prune)?$`)

	errUnknownCommand = errors.New("the suite cannot run this command")
)

// runnable says whether execute knows a command.
func runnable(command string) bool {
	return kubectlCommand.MatchString(command) || fluxCommand.MatchString(command) || argoCommand.MatchString(command)
}

// byHand runs the commands of a person, and then lets an interval pass, in which the controller may undo them.
func (t *trial) byHand(ctx context.Context, commands []string) error {
	for _, command := range commands {
		// The program argocd has the name of a namespace, and must not get its tag.
		program, arguments, _ := strings.Cut(command, " ")
		if err := t.execute(ctx, program+" "+t.tagged(arguments)); err != nil {
			return fmt.Errorf("%s: %w", command, err)
		}
	}
	if len(commands) == 0 {
		return nil
	}
	return t.controller.interval(ctx, t)
}

// execute runs kubectl itself. For flux and argocd it sends the request that they would, and waits as they do.
func (t *trial) execute(ctx context.Context, command string) error {
	switch {
	case fluxCommand.MatchString(command):
		return t.runFluxReconcile(ctx, command)
	case argoCommand.MatchString(command):
		return t.runArgoSync(ctx, command)
	case kubectlCommand.MatchString(command):
		return t.runKubectl(ctx, command)
	default:
		return errUnknownCommand
	}
}

// runFluxReconcile does what "flux reconcile" does.
func (t *trial) runFluxReconcile(ctx context.Context, command string) error {
	match := fluxCommand.FindStringSubmatch(command)
	kind, name, namespace, forceFlag := match[1], match[2], match[3], match[4]

	target := reference("kustomize.toolkit.fluxcd.io/v1", "Kustomization", namespace, name)
	if kind == "helmrelease" {
		target = reference("helm.toolkit.fluxcd.io/v2", "HelmRelease", namespace, name)
	}
	request := object{requestedAt: time.Now().Format(time.RFC3339Nano)}
	if forceFlag != "" {
		request["reconcile.fluxcd.io/forceAt"] = request[requestedAt]
	}

	err := patch(ctx, t.cluster, target.Object, object{"metadata": object{"annotations": request}})
	return errors.Join(err, Flux{}.settle(ctx, t))
}

// runArgoSync does what "argocd app sync" does.
func (t *trial) runArgoSync(ctx context.Context, command string) error {
	match := argoCommand.FindStringSubmatch(command)
	namespace, name, pruneFlag := match[1], match[2], match[3]

	application, err := t.get(ctx, reference(argoVersion, applicationKind, namespace, name).Object)
	if err != nil || application == nil {
		t.refused = append(t.refused, command+": not found")
		return err
	}

	run := &argoRun{trial: t}
	return errors.Join(run.sync(ctx, application, pruneFlag != ""), t.settle(ctx, run.pending))
}

// runKubectl runs kubectl. A refusal is part of the outcome, and not an error of the suite.
func (t *trial) runKubectl(ctx context.Context, command string) error {
	args := []string{"--kubeconfig", t.kubeconfig, "--cache-dir", filepath.Join(t.folder, "kubectl")}
	for _, word := range shellWord.FindAllString(command, -1)[1:] {
		args = append(args, strings.Trim(word, "'"))
	}
	out, err := exec.CommandContext(ctx, "kubectl", args...).CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); exited {
		t.refused = append(t.refused, fmt.Sprintf("%s: %s", command, out))
		return nil
	}
	return err
}
