flags:
  new-checkout:
    state: ENABLED
    variants: { new: true, old: false }
    defaultVariant: old
    targeting:
      # Employees get the new checkout, and so do 10 % of all other users.
      if:
        - ends_with: [{ var: email }, '@example.com']
        - new
        - fractional: [[new, 10], [old, 90]]
