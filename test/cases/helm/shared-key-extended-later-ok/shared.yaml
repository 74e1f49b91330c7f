cache: {size: large}
queue: {size: large}
nobody: {size: large}
