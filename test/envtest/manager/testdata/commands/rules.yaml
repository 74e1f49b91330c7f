# How TestEveryPrintedCommandRuns turns a printed command into a script. ‹…› is a Go expression in the message.

# Commands that match one of these patterns are not run.
notRun:
  # Sentences that begin with a program's name.
  - ^git (answered|‹)
  - ^helmfile release
  - ^kubectl silently
  - ^kustomize (build failed|stopped)
  - ^portcullis (%s|starts|validate says why|validate shows them all)$
  # Messages that only name a command, and a prefix of other commands.
  - ^helm (get values|get values without --all|history|push|show crds|uninstall|upgrade)$
  - ^kubectl -n ‹namespace›$
  # These need a program or a server that this test does not have.
  - '^(argocd|flux|git lfs|gitlab-rake|gpg|helmfile|task) '
  - ^helm registry login
  - ^kubectl .* describe certificaterequests,
  # A spec of test/envtest/gitlabcore runs this one beside the CronJob controller.
  - ^kubectl .* --from=cronjob/
  # The test takes these from Role.AccountCommands and helm.HideRecordArgs.
  - ^kubectl ‹arguments›$
  - ^kubectl ‹strings.Join\(helm.HideRecordArgs

# Each pattern is replaced, in this order. setup.sh creates the files and the objects.
fill:
  # Computed parts.
  - {pattern: ‹kubectl›, with: kubectl -n gitlab}
  - {pattern: '‹[^›]*KubectlTarget[^›]*›|‹target›', with: statefulset web -n gitlab}
  - {pattern: ‹place›, with: -n gitlab web}
  - {pattern: '‹[^›]*›\.‹v1alpha1.GroupName›', with: Project.harbor.harbor-operator.io}
  - {pattern: '‹[^›]*GVK.Kind[^›]*›', with: deployment}
  - {pattern: ‹diagnosis.Resource›, with: pvc}
  - {pattern: ‹kind›, with: gitlabcore}
  - {pattern: ‹folder›, with: CHART}
  - {pattern: delete pod -n %s %s, with: delete pod -n gitlab web}
  - {pattern: '(rollout restart -n ‹[^›]*›) ‹[^›]*›', with: $1 statefulset/web}
  - {pattern: ‹annotation›, with: example.com/key=value}
  - {pattern: ‹argocd.AnnotationSyncOptions›, with: argocd.argoproj.io/sync-options-}
  - {pattern: '‹\w*[pP]atch›', with: '{}'}
  - {pattern: ‹flag›, with: ' --previous'}
  - {pattern: ‹role›, with: web-leader}
  - {pattern: ‹rights\.Verbs›, with: 'get,patch'}
  - {pattern: ‹rights\.Resource›, with: pods}
  - {pattern: ‹subject›, with: 'gitlab:web'}
  - {pattern: ‹objects›, with: gitlabcore/gitlab configmap/web}
  - {pattern: ‹chartFlag›, with: --pull}
  - {pattern: ‹files›, with: '-'}
  - {pattern: 'explain (%s|‹.*›)', with: explain DataLoss}
  - {pattern: '‹[^›]*r\.Chart[^›]*›', with: CHART}
  - {pattern: '‹[^›]*argumentOf[^›]*›', with: VALUES}
  - {pattern: '‹[^›]*\(paths[^›]*›', with: policies/replicas.yaml}
  - {pattern: '‹[^›]*editedFile[^›]*›', with: FILE}
  - {pattern: ‹args›, with: origin main}
  - {pattern: ‹baseCommit›, with: $$(git rev-parse HEAD)}
  - {pattern: '‹[^›]*[nN]amespace[^›]*›', with: gitlab}
  - {pattern: '‹[^›]*›', with: web}

  # Placeholders that the reader fills in.
  - {pattern: \bFILE\b, with: gitlab.yaml}
  - {pattern: \bDIR\b, with: charts}
  - {pattern: \bNAMESPACE\b, with: gitlab}
  - {pattern: \b(NAME|RELEASE)\b, with: gitlab}
  - {pattern: \bCHART\b, with: ./shop}
  - {pattern: \bVALUES\b, with: shop/values.yaml}
  - {pattern: \bDEPLOYED\b, with: '1'}
  - {pattern: \bURL\b, with: $$DYNAMIC_CHART_REPOSITORY}
  - {pattern: 'https://harbor\.example\.com', with: $$HARBOR_URL}
  - {pattern: sparse-checkout add$, with: $0 apps}
  - {pattern: '(--from|--base-version|--chart-version) [\d.]+', with: $1 10.2.1}

  # The folder that a command is meant for.
  - {pattern: '^git ', with: 'rm -rf clone; git clone -q --sparse --depth 1 "file://$$PWD/fleet" clone; cd clone; $0'}
  - {pattern: ^helm dependency update, with: cd shop; $0}
  - {pattern: ^kubectl get harbor, with: cd registry; $0}
  - {pattern: '^portcullis (init|.* \.( |$)|.*origin/main|.*apps/production|.*release\.yaml)', with: cd fleet; git clean -qfd; $0}

  # No command removes the input of another, waits for a person, or needs a further program.
  - {pattern: '^kubectl .*\bdelete .*', with: $0 --dry-run=server}
  - {pattern: '> gitlab\.yaml', with: '> imported.yaml'}
  - {pattern: ^kubectl edit, with: KUBE_EDITOR=true $0}
  - {pattern: --username USER, with: --username web --password example}
  - {pattern: ' --watch', with: ' --watch=false'}
  - {pattern: '--timeout=\w+', with: --timeout=0}
  - {pattern: ^kustomize build, with: kubectl kustomize}
  - {pattern: trivy image|kube-linter lint, with: echo}
