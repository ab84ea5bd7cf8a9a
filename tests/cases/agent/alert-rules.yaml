# Tests of examples/agent/alerts.yaml, for `promtool test rules`. The clock starts at 0, and each value is one minute.
rule_files: [../../../examples/agent/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a dead agent is named, but not a reboot or another job
    interval: 1m
    input_series:
      - series: 'up{job="ccm", instance="dead"}'
        values: 1x4 0x30
      - series: 'up{job="ccm", instance="reboots"}'
        values: 1x4 0x5 1x25
      - series: 'up{job="node", instance="other"}'
        values: 0x35
    alert_rule_test:
      - alertname: CcmAgentDown
        eval_time: 19m
        exp_alerts: []
      - alertname: CcmAgentDown
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: ccm, instance: dead}
            exp_annotations: {summary: "The agent of dead does not answer"}

  - name: a manifest that stays bad is named, but not one that recovers
    interval: 1m
    input_series:
      - series: 'choria_ccm_agent_manifest_state{job="ccm", instance="hangs", manifest="m", state="good"}'
        values: 1x4 0x30
      - series: 'choria_ccm_agent_manifest_state{job="ccm", instance="hangs", manifest="m", state="waiting"}'
        values: 0x4 1x30
      - series: 'choria_ccm_agent_manifest_state{job="ccm", instance="recovers", manifest="m", state="good"}'
        values: 1x4 0x9 1x20
      - series: 'choria_ccm_agent_manifest_state{job="ccm", instance="healthy", manifest="m", state="good"}'
        values: 1x35
      - series: 'choria_ccm_agent_manifest_state{job="ccm", instance="healthy", manifest="m", state="failed"}'
        values: 0x35
    alert_rule_test:
      - alertname: CcmManifestNotGood
        eval_time: 19m
        exp_alerts: []
      - alertname: CcmManifestNotGood
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: ccm, instance: hangs, manifest: m}
            exp_annotations: {summary: "m is not good on hangs: see `ccm agent status`"}

  - name: an old success is named, but not a slow clock or a long interval
    interval: 1m
    input_series:
      - series: 'choria_ccm_agent_manifest_last_success_timestamp_seconds{job="ccm", instance="healthy", manifest="m"}'
        values: 1+60x500
      - series: 'choria_ccm_agent_manifest_interval_seconds{job="ccm", instance="healthy", manifest="m"}'
        values: 300x500
      - series: 'choria_ccm_agent_manifest_last_success_timestamp_seconds{job="ccm", instance="stopped", manifest="m"}'
        values: 1+60x59 3600x440
      - series: 'choria_ccm_agent_manifest_interval_seconds{job="ccm", instance="stopped", manifest="m"}'
        values: 300x500
      - series: 'choria_ccm_agent_manifest_last_success_timestamp_seconds{job="ccm", instance="never", manifest="m"}'
        values: 0x500
      - series: 'choria_ccm_agent_manifest_interval_seconds{job="ccm", instance="never", manifest="m"}'
        values: 300x500
      - series: 'choria_ccm_agent_manifest_last_success_timestamp_seconds{job="ccm", instance="slow-clock", manifest="m"}'
        values: 1+1x500
      - series: 'choria_ccm_agent_manifest_interval_seconds{job="ccm", instance="slow-clock", manifest="m"}'
        values: 300x500
      - series: 'choria_ccm_agent_manifest_last_success_timestamp_seconds{job="ccm", instance="every-two-hours", manifest="m"}'
        values: 1x500
      - series: 'choria_ccm_agent_manifest_interval_seconds{job="ccm", instance="every-two-hours", manifest="m"}'
        values: 7200x500
      - series: 'choria_ccm_agent_manifest_last_success_timestamp_seconds{job="ccm", instance="older-agent", manifest="m"}'
        values: 1x500
    alert_rule_test:
      - alertname: CcmLastSuccessOld
        eval_time: 70m
        exp_alerts: []
      - alertname: CcmLastSuccessOld
        eval_time: 130m
        exp_alerts:
          - exp_labels: {job: ccm, instance: never, manifest: m}
            exp_annotations: {summary: "m has had no recent success on never"}
          - exp_labels: {job: ccm, instance: older-agent, manifest: m}
            exp_annotations: {summary: "m has had no recent success on older-agent"}
      - alertname: CcmLastSuccessOld
        eval_time: 140m
        exp_alerts:
          - exp_labels: {job: ccm, instance: never, manifest: m}
            exp_annotations: {summary: "m has had no recent success on never"}
          - exp_labels: {job: ccm, instance: older-agent, manifest: m}
            exp_annotations: {summary: "m has had no recent success on older-agent"}
          - exp_labels: {job: ccm, instance: stopped, manifest: m}
            exp_annotations: {summary: "m has had no recent success on stopped"}
      - alertname: CcmLastSuccessOld
        eval_time: 380m
        exp_alerts:
          - exp_labels: {job: ccm, instance: never, manifest: m}
            exp_annotations: {summary: "m has had no recent success on never"}
          - exp_labels: {job: ccm, instance: older-agent, manifest: m}
            exp_annotations: {summary: "m has had no recent success on older-agent"}
          - exp_labels: {job: ccm, instance: stopped, manifest: m}
            exp_annotations: {summary: "m has had no recent success on stopped"}
          - exp_labels: {job: ccm, instance: every-two-hours, manifest: m}
            exp_annotations: {summary: "m has had no recent success on every-two-hours"}

  - name: failing fetches are named, even if the counter stands still, but not a short outage
    interval: 1m
    input_series:
      - series: 'choria_ccm_agent_manifest_fetch_failing{job="ccm", instance="healthy", manifest="m"}'
        values: 0x40
      - series: 'choria_ccm_agent_manifest_fetch_failing{job="ccm", instance="restarted-after-prune", manifest="m"}'
        values: 1x40
      - series: 'choria_ccm_agent_manifest_fetch_error_total{job="ccm", instance="restarted-after-prune", manifest="m"}'
        values: 1x40
      - series: 'choria_ccm_agent_manifest_fetch_failing{job="ccm", instance="outage", manifest="m"}'
        values: 0 1x11 0x28
      - series: 'choria_ccm_agent_manifest_fetch_error_total{job="ccm", instance="outage", manifest="m"}'
        values: 0+1x12 12x28
      - series: 'choria_ccm_agent_manifest_fetch_error_total{job="ccm", instance="older-agent", manifest="m"}'
        values: 0+1x40
      - series: 'choria_ccm_agent_manifest_fetch_error_total{job="ccm", instance="older-agent-once", manifest="m"}'
        values: 0 1x40
    alert_rule_test:
      - alertname: CcmFetchFailing
        eval_time: 14m
        exp_alerts: []
      - alertname: CcmFetchFailing
        eval_time: 18m
        exp_alerts:
          - exp_labels: {job: ccm, instance: restarted-after-prune, manifest: m}
            exp_annotations: {summary: "restarted-after-prune cannot fetch m or its data, and gets no updates"}
          - exp_labels: {job: ccm, instance: older-agent, manifest: m}
            exp_annotations: {summary: "older-agent cannot fetch m or its data, and gets no updates"}

  - name: an agent that makes only dry runs needs no success
    interval: 1m
    input_series:
      - series: 'choria_ccm_agent_manifest_last_success_timestamp_seconds{job="ccm", instance="dry", manifest="m"}'
        values: 0x130
      - series: 'choria_ccm_agent_manifest_noop{job="ccm", instance="dry", manifest="m"}'
        values: 1x130
      - series: 'choria_ccm_agent_manifest_last_success_timestamp_seconds{job="ccm", instance="never", manifest="m"}'
        values: 0x130
      - series: 'choria_ccm_agent_manifest_noop{job="ccm", instance="never", manifest="m"}'
        values: 0x130
    alert_rule_test:
      - alertname: CcmLastSuccessOld
        eval_time: 130m
        exp_alerts:
          - exp_labels: {job: ccm, instance: never, manifest: m}
            exp_annotations: {summary: "m has had no recent success on never"}

  - name: a failed scrape does not restart the wait
    interval: 1m
    input_series:
      - series: 'choria_ccm_agent_manifest_state{job="ccm", instance="far", manifest="m", state="good"}'
        values: 1x59 0x9 stale 0x9
      - series: 'choria_ccm_agent_manifest_fetch_failing{job="ccm", instance="far", manifest="m"}'
        values: 0x59 1x9 stale 1x9
      - series: 'choria_ccm_agent_manifest_last_success_timestamp_seconds{job="ccm", instance="far", manifest="m"}'
        values: 0x69 stale 0x9
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 78m
        exp_samples: [{labels: "{}", value: 3}]
