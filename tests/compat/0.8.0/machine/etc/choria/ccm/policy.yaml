require_signature: false
