# Alert rules for Prometheus. Name this file in `rule_files`, and scrape the agents in a job named `ccm`.
# Each agent needs `monitor_port`, and a `monitor_listen` address that Prometheus can reach.
groups:
  - name: ccm
    rules:
      - alert: CcmAgentDown
        expr: up{job="ccm"} == 0
        for: 15m
        annotations:
          summary: "The agent of {{ $labels.instance }} does not answer"

      # This looks only at `good`, so that the wait goes on when one bad state follows another.
      - alert: CcmManifestNotGood
        expr: min without (state) (choria_ccm_agent_manifest_state{state="good"}) == 0
        for: 15m
        annotations:
          summary: "{{ $labels.manifest }} is not good on {{ $labels.instance }}: see `ccm agent status`"

      # The time is 0 until the first success. It comes from the machine's clock, which may be wrong,
      # so a time that still changes is not old.
      - alert: CcmLastSuccessOld
        expr: |
          time() - choria_ccm_agent_manifest_last_success_timestamp_seconds > 3600
            and changes(choria_ccm_agent_manifest_last_success_timestamp_seconds[1h]) == 0
            unless time() - choria_ccm_agent_manifest_last_success_timestamp_seconds < 3 * choria_ccm_agent_manifest_interval_seconds
        for: 15m
        annotations:
          summary: "{{ $labels.manifest }} has had no recent success on {{ $labels.instance }}"

      # The second line is for agents up to 0.5.0, which have only the counter.
      - alert: CcmFetchFailing
        expr: |
          choria_ccm_agent_manifest_fetch_failing == 1
            or (increase(choria_ccm_agent_manifest_fetch_error_total[10m]) > 0 unless choria_ccm_agent_manifest_fetch_failing)
        for: 15m
        annotations:
          summary: "{{ $labels.instance }} cannot fetch {{ $labels.manifest }} or its data, and gets no updates"
