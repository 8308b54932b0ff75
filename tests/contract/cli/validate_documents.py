"""validate_documents.py SCHEMA DIRECTORY: each file's stem names its definition, and every definition needs a file."""

import json
import sys
from pathlib import Path

from jsonschema import Draft202012Validator

schema = json.loads(Path(sys.argv[1]).read_text())
Draft202012Validator.check_schema(schema)
unused = {each["$ref"] for each in schema.pop("anyOf")}
for file in Path(sys.argv[2]).iterdir():
    reference = f"#/$defs/{file.stem}"
    Draft202012Validator({**schema, "$ref": reference}).validate(json.loads(file.read_text()))
    unused.discard(reference)
sys.exit(f"no documents for {unused}" if unused else 0)
