token:
  if: vault.shared
