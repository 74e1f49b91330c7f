package layout

import (
	"errors"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"mvdan.cc/sh/v3/syntax"
)

// BackupUtility is the program in GitLab's toolbox image that makes a backup.
const BackupUtility = "backup-utility"

// maxScriptBytes limits the size of a script that is parsed. The chart's own commands have about a hundred bytes,
// but values can add a script of any size.
const maxScriptBytes = 16 << 10

// ErrNoWait means that no backup script can be derived from the toolbox's command.
// The message does not quote the command, which can contain a password.
var ErrNoWait = errors.New("the toolbox's command does not end in a wait, such as sleep inf")

// CommandOf returns the command of a container, followed by its arguments.
func CommandOf(container map[string]any) []string {
	// A field that is missing or malformed counts as empty.
	command, _, _ := unstructured.NestedStringSlice(container, "command")
	args, _, _ := unstructured.NestedStringSlice(container, "args")
	return append(command, args...)
}

// Script returns the script in a command line of the form "bash -c SCRIPT", or "" for any other command line.
func Script(command []string) string {
	if len(command) != 3 {
		return ""
	}

	program := path.Base(command[0])
	flags := command[1]
	isShell := program == "sh" || program == "bash"
	hasCommandFlag := strings.HasPrefix(flags, "-") && strings.Contains(flags, "c")
	if !isShell || !hasCommandFlag {
		return ""
	}
	return command[2]
}

// BackupScript derives a backup script from the toolbox's command, which sets up credentials and then waits forever.
// The backup needs the same setup, so only the wait is replaced:
//
//	cp -L /etc/gitlab/.s3cfg $HOME/.s3cfg && sleep inf
//	cp -L /etc/gitlab/.s3cfg $HOME/.s3cfg && backup-utility
//
// It returns ErrNoWait if the command does not end in a wait.
func BackupScript(command []string) (string, error) {
	if len(command) == 0 || isWaitCommand(command) {
		return BackupUtility, nil // There is no setup to keep.
	}

	script := Script(command)
	wait := findFinalWait(parseScript(script))
	if wait == nil {
		return "", ErrNoWait
	}

	setup := script[:wait.Pos().Offset()]
	return setup + BackupUtility, nil
}

// BackupArgs returns the arguments with which a script calls BackupUtility, and whether it has such a call.
// A call by path does not count, because only a call by name can be wrapped in a shell function.
func BackupArgs(script string) ([]string, bool) {
	for _, words := range commandsIn(parseScript(script)) {
		if words[0] == BackupUtility {
			return words[1:], true
		}
	}
	return nil, false
}

// RequiredFiles returns the files in SecretsFolder that a script copies unconditionally.
// For example, "cp FILE ~" requires the file, but "test -f FILE && cp FILE ~" and "cp FILE ~ || true" do not.
func RequiredFiles(script string) []string {
	if !strings.Contains(script, SecretsFolder) {
		return nil
	}

	parsed := parseScript(script)
	optional := wordsInOrLists(parsed)

	var copied []string
	for _, words := range commandsIn(parsed) {
		switch words[0] {
		case "test", "[":
			optional = append(optional, words...)
		case "cp":
			copied = append(copied, words[:len(words)-1]...) // The last word is the destination.
		}
	}

	return slices.DeleteFunc(copied, func(word string) bool {
		isLiteralSecretPath := strings.HasPrefix(word, SecretsFolder) && !strings.ContainsAny(word, "$*?")
		return !isLiteralSecretPath || slices.Contains(optional, word)
	})
}

// parseScript parses a shell script. A script that is invalid or too long is treated as empty.
func parseScript(script string) *syntax.File {
	if len(script) > maxScriptBytes {
		return &syntax.File{}
	}

	parsed, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if err != nil {
		return &syntax.File{}
	}
	return parsed
}

// findFinalWait returns the statement from which a script does nothing but wait, or nil.
// The wait can span several statements, as in "sleep inf & wait $!".
func findFinalWait(script *syntax.File) *syntax.Stmt {
	var wait *syntax.Stmt
	for _, statement := range slices.Backward(script.Stmts) {
		if isWaitStatement(statement) {
			wait = statement
			continue
		}

		// This is the last statement that does any work. It may have the form "SETUP && WAIT".
		list, isList := statement.Cmd.(*syntax.BinaryCmd)
		if isList && list.Op == syntax.AndStmt && isWaitStatement(list.Y) {
			return list.Y
		}
		break
	}
	return wait
}

// isWaitStatement reports whether a statement waits and does nothing else, as "while sleep 3600; do :; done" does.
func isWaitStatement(statement *syntax.Stmt) bool {
	noOps := []string{":", "true", "false"}

	waits := false
	for _, words := range commandsIn(statement) {
		if isWaitCommand(words) {
			waits = true
		} else if !slices.Contains(noOps, words[0]) {
			return false
		}
	}
	return waits
}

// isWaitCommand recognises commands such as "exec /bin/sleep infinity" and "tail -f /dev/null".
func isWaitCommand(words []string) bool {
	if len(words) == 0 {
		return false
	}

	switch path.Base(words[0]) {
	case "exec":
		return isWaitCommand(words[1:])
	case "sleep", "wait":
		return true
	case "tail":
		return slices.Contains(words, "/dev/null")
	}
	return false
}

// wordsInOrLists returns the words of all commands on either side of a "||".
func wordsInOrLists(script *syntax.File) []string {
	var words []string
	syntax.Walk(script, func(node syntax.Node) bool {
		list, isList := node.(*syntax.BinaryCmd)
		if !isList || list.Op != syntax.OrStmt {
			return true
		}

		for _, command := range commandsIn(list) {
			words = append(words, command...)
		}
		return false
	})
	return words
}

// commandsIn returns the words of each simple command below a node. Every command has at least one word, which is
// empty for a bare assignment. A condition such as [[ -f FILE ]] is returned as the command "test FILE".
func commandsIn(root syntax.Node) [][]string {
	var commands [][]string
	syntax.Walk(root, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.CallExpr:
			words := make([]string, max(1, len(node.Args)))
			for i, word := range node.Args {
				words[i] = unquoteWord(word)
			}
			commands = append(commands, words)
		case *syntax.UnaryTest:
			commands = append(commands, []string{"test", unquoteWord(node.X)})
		}
		return true
	})
	return commands
}

// unquoteWord returns a word without its quotes, and with a "$" for each expansion: "$HOME/.s3cfg" becomes $/.s3cfg.
func unquoteWord(word syntax.Node) string {
	var text strings.Builder
	syntax.Walk(word, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.Lit:
			text.WriteString(node.Value)
		case *syntax.SglQuoted:
			text.WriteString(node.Value)
		case *syntax.ParamExp, *syntax.CmdSubst, *syntax.ArithmExp:
			text.WriteString("$")
			return false
		}
		return true
	})
	return text.String()
}
