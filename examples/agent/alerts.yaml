# Alert rules for Prometheus. Name this file in `rule_files`, and scrape the agents in a job named `ccm`.
# Each agent needs `monitor_port`, and a `monitor_listen` address that Prometheus can reach.
# `last_over_time` bridges a failed scrape, which would otherwise restart the 15 minutes.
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
        expr: min without (state) (last_over_time(choria_ccm_agent_manifest_state{state="good"}[5m])) == 0
        for: 15m
        annotations:
          summary: "{{ $labels.manifest }} is not good on {{ $labels.instance }}: see `ccm agent status`"

      # The time is 0 until the first success. It comes from the machine's clock, which may be wrong,
      # so a time that still changes is not old. An agent with `noop: true` never has a success.
      - alert: CcmLastSuccessOld
        expr: |
          time() - last_over_time(choria_ccm_agent_manifest_last_success_timestamp_seconds[5m]) > 3600
            and changes(choria_ccm_agent_manifest_last_success_timestamp_seconds[1h]) == 0
            unless time() - last_over_time(choria_ccm_agent_manifest_last_success_timestamp_seconds[5m])
              < 3 * last_over_time(choria_ccm_agent_manifest_interval_seconds[5m])
            unless last_over_time(choria_ccm_agent_manifest_noop[5m]) == 1
        for: 15m
        annotations:
          summary: "{{ $labels.manifest }} has had no recent success on {{ $labels.instance }}"

      # The second line is for agents up to 0.5.0, which have only the counter.
      - alert: CcmFetchFailing
        expr: |
          last_over_time(choria_ccm_agent_manifest_fetch_failing[5m]) == 1
            or (increase(choria_ccm_agent_manifest_fetch_error_total[10m]) > 0 unless last_over_time(choria_ccm_agent_manifest_fetch_failing[10m]))
        for: 15m
        annotations:
          summary: "{{ $labels.instance }} cannot fetch {{ $labels.manifest }} or its data, and gets no updates"
