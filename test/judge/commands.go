package judge

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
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

func runnable(command string) bool {
	return slices.ContainsFunc([]*regexp.Regexp{kubectlCommand, fluxCommand, argoCommand}, func(form *regexp.Regexp) bool { return form.MatchString(command) })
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
	if m := fluxCommand.FindStringSubmatch(command); m != nil {
		target := reference("kustomize.toolkit.fluxcd.io/v1", "Kustomization", m[3], m[2])
		if m[1] == "helmrelease" {
			target = reference("helm.toolkit.fluxcd.io/v2", "HelmRelease", m[3], m[2])
		}
		request := object{requestedAt: time.Now().Format(time.RFC3339Nano)}
		if m[4] != "" {
			request["reconcile.fluxcd.io/forceAt"] = request[requestedAt]
		}
		return errors.Join(patch(ctx, t.cluster, target.Object, object{"metadata": object{"annotations": request}}), Flux{}.settle(ctx, t))
	}
	if m := argoCommand.FindStringSubmatch(command); m != nil {
		application, err := t.get(ctx, reference(argoVersion, applicationKind, m[1], m[2]).Object)
		if err != nil || application == nil {
			t.refused = append(t.refused, command+": not found")
			return err
		}
		run := &argoRun{trial: t}
		return errors.Join(run.sync(ctx, application, m[3] != ""), t.settle(ctx, run.pending))
	}
	if !kubectlCommand.MatchString(command) {
		return errUnknownCommand
	}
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
