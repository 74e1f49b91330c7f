package cli

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/finding"
	harborstatus "github.com/portcullis-operator/portcullis/internal/harbor/status"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

const (
	// statusRefresh is how often --watch reads although no GitLabCore changed: a pod, an add-on or a Harbor resource may have.
	statusRefresh = 5 * time.Second
	// statusPause is the least time between two reads.
	statusPause = 250 * time.Millisecond
)

type statusFlags struct {
	ClusterFlags

	watch, allNamespaces bool
}

// statusQuery selects what status shows.
type statusQuery harborstatus.Query

// clusterStatus is the output of status.
type clusterStatus struct {
	gitlabStatus

	Harbor []harborstatus.Resource `json:"harbor,omitempty"`
}

func (s clusterStatus) empty() bool { return len(s.Instances)+len(s.Harbor) == 0 }

// readStatus reads both products. Missing CRDs or rights for one of them are no failure while the other one can be read.
func readStatus(ctx context.Context, cluster Cluster, q statusQuery, now time.Time) (clusterStatus, error) {
	gitlab, absent, err := readGitLab(ctx, cluster, q, now)
	read := clusterStatus{gitlabStatus: gitlab}
	if err != nil && !absent || q.Name != "" && !read.empty() {
		return read, err
	}
	harbor := harborstatus.Read(ctx, cluster, harborstatus.Query(q))
	if !harbor.Served || harbor.Forbidden && (!absent || err != nil) || err != nil && q.Name == "" && len(harbor.Resources)+len(harbor.Unread) == 0 {
		return read, err
	}
	read.Harbor, read.Unread = harbor.Resources, append(read.Unread, harbor.Unread...)
	return read, nil
}

func (c *command) statusCommand() *cobra.Command {
	var f statusFlags
	cmd := &cobra.Command{
		Use: "status [NAME]", Short: "Show the GitLab instances and Harbor resources of a cluster, and what is wrong", Args: cobra.MaximumNArgs(1),
		Long: "Shows each GitLabCore of the namespace: its version, address, Secrets, upgrade, components, Siphon\n" +
			"and Orbit. It also shows the Harbor resources, and what each retention policy will delete.\n" +
			"Each finding has its cause and the next command to run.\n\n" +
			"To see one resource, pass its NAME. For a Harbor resource, KIND/NAME works too.\n" +
			"The command finds the cluster as kubectl does, and reads no Secret.\n\n" +
			"Exit codes: 0 the status was read, even if it shows failures, 2 all or part of it could not be read.",
		Example: "  portcullis status gitlab -n gitlab --watch\n  kubectl portcullis status --all-namespaces -o json",
		RunE:    c.run(func(ctx context.Context, args []string) (int, error) { return c.status(ctx, f, args) }),
	}
	c.addOutputFlag(cmd, outputText, outputJSON)
	flags := cmd.Flags()
	flags.BoolVarP(&f.watch, "watch", "w", false, "print the status again whenever it changes")
	flags.BoolVarP(&f.allNamespaces, "all-namespaces", "A", false, "show the resources of all namespaces")
	flags.StringVarP(&f.Namespace, "namespace", "n", "",
		"show the resources of this `NAMESPACE` (default: the context's namespace)")
	flags.StringVar(&f.Kubeconfig, "kubeconfig", "",
		"use this kubeconfig `FILE` (default: $KUBECONFIG, then ~/.kube/config)")
	flags.StringVar(&f.Context, "context", "", "use the kubeconfig context with this `NAME`")
	flags.StringVar(&f.Cluster, "cluster", "", "use the kubeconfig cluster with this `NAME`")
	flags.StringVar(&f.User, "user", "", "use the kubeconfig user with this `NAME`")
	flags.StringVarP(&f.Server, "server", "s", "", "connect to the API server at this `URL`")
	flags.StringVar(&f.TLSServerName, "tls-server-name", "", "expect this `NAME` in the API server's certificate")
	flags.StringVar(&f.CertificateAuthority, "certificate-authority", "",
		"verify the API server's certificate with the CA in `FILE`")
	flags.BoolVar(&f.InsecureSkipTLSVerify, "insecure-skip-tls-verify", false, "do not verify the server's certificate")
	flags.StringVar(&f.Token, "token", "", "authenticate with this bearer `TOKEN`")
	flags.StringVar(&f.ClientCertificate, "client-certificate", "",
		"authenticate with the client certificate in `FILE`")
	flags.StringVar(&f.ClientKey, "client-key", "", "read the private key of --client-certificate from `FILE`")
	flags.StringVar(&f.As, "as", "", "impersonate this `USER`")
	flags.StringVar(&f.AsUID, "as-uid", "", "impersonate this `UID`")
	flags.StringArrayVar(&f.AsGroups, "as-group", nil, "impersonate this `GROUP`; repeatable")
	flags.StringVar(&f.RequestTimeout, "request-timeout", "30s",
		"give up a request after this `DURATION`; 0 waits without limit")
	return cmd
}

func (c *command) status(ctx context.Context, f statusFlags, args []string) (int, error) {
	if c.Connect == nil {
		return ExitFailure, errors.New("this program cannot reach a cluster")
	}
	cluster, err := c.Connect(f.ClusterFlags)
	if err != nil {
		return ExitFailure, err
	}
	query, where := statusQuery{KubectlFlags: f.forKubectl()}, "in any namespace"
	if !f.allNamespaces {
		query.Namespace, where = cluster.Namespace(), fmt.Sprintf("in namespace %q; use --namespace or --all-namespaces", cluster.Namespace())
	}
	if len(args) > 0 {
		query.Name = args[0]
	}
	read, err := readStatus(ctx, cluster, query, c.Now())
	switch {
	case err != nil:
		return ExitFailure, err
	case read.empty() && query.Name != "" && len(read.Unread) == 0:
		kind, name, hasKind := strings.Cut(query.Name, "/")
		if !hasKind || kind == "gitlabcore" {
			kind, name = "GitLabCore", cmp.Or(name, kind)
		}
		return ExitFailure, fmt.Errorf("%s %q not found %s", kind, name, where)
	case read.empty():
		c.logf("no GitLabCore found %s", where)
	}
	if err := c.printStatus(read, f.watch); err != nil {
		return ExitFailure, err
	}
	if f.watch {
		return ExitOK, c.watchStatus(ctx, cluster, query, read)
	}
	if len(read.Unread) > 0 {
		return ExitFailure, nil
	}
	return ExitOK, nil
}

// watchStatus runs until ctx ends. An upgrade can outlast a connection, so a failed read is reported and tried again.
func (c *command) watchStatus(ctx context.Context, cluster Cluster, query statusQuery, last clusterStatus) error {
	failing, redraws := false, c.StdoutTerminal && c.output == outputText
	for {
		waiting, stop := context.WithTimeout(ctx, statusRefresh)
		waitForGitLab(waiting, cluster, query, last.gitlabStatus)
		stop()
		select {
		case <-ctx.Done():
		case <-time.After(statusPause):
		}
		read, err := readStatus(ctx, cluster, query, c.Now())
		select {
		case <-ctx.Done():
			return nil
		default:
		}
		if err != nil {
			if !failing {
				c.logf("%v; trying again", err)
			}
			failing = true
			continue
		}
		last.ResourceVersion = read.ResourceVersion
		if failing || redraws || !reflect.DeepEqual(last, read) {
			if err := c.printStatus(read, true); err != nil {
				return err
			}
		}
		failing, last = false, read
	}
}

// clearScreen moves the cursor of a terminal home and erases what follows.
const clearScreen = "\x1b[H\x1b[J"

func (c *command) printStatus(read clusterStatus, watching bool) error {
	var out bytes.Buffer
	if c.output == outputJSON {
		encoder := json.NewEncoder(&out)
		encoder.SetIndent("", "  ")
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(read); err != nil {
			return fmt.Errorf("write the status: %w", err)
		}
	} else {
		now := c.Now()
		if watching && c.StdoutTerminal {
			out.WriteString(clearScreen)
		}
		if watching {
			fmt.Fprintf(&out, "--- %s\n", now.Format(time.DateTime))
		}
		if watching && read.empty() {
			out.WriteString("No GitLabCore found.\n")
		}
		parts := slices.DeleteFunc([]string{read.Text(now), harborstatus.Text(read.Harbor)}, func(part string) bool { return part == "" })
		out.WriteString(report.Plain(strings.Join(parts, "\n")))
	}
	_, err := out.WriteTo(c.Stdout)
	if buffered, ok := c.Stdout.(interface{ Flush() error }); ok && err == nil {
		err = buffered.Flush()
	}
	if err != nil {
		return fmt.Errorf("write the status: %w", err)
	}
	return nil
}

var shellWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// forKubectl returns the flags that choose the cluster, for the commands that status suggests. Credentials are left out.
func (f ClusterFlags) forKubectl() []string {
	var out []string
	for _, flag := range [][2]string{{"kubeconfig", f.Kubeconfig}, {"context", f.Context}, {"cluster", f.Cluster}, {"user", f.User}, {"server", f.Server}} {
		name, value := flag[0], finding.WithoutCredentials(flag[1])
		if value == "" {
			continue
		}
		if !shellWord.MatchString(value) {
			value = "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
		}
		out = append(out, "--"+name, value)
	}
	return out
}
