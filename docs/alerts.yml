# Alert rules for Prometheus, for any job name. Scrape /metrics about every 15 s, from one bridge or, without a
# bridge, from one node that runs with --metrics: each reports the metrics of all nodes.
groups:
  - name: chat
    rules:
      - alert: ChatNodeDown
        expr: chat_node_up == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "chat node {{ $labels.node }} is down"
          description: "The other nodes serve everyone. Start it again: it fetches what it has missed."
      - alert: ChatNodeGone
        # Fires only while there are metrics: without them every node would count as gone.
        expr: max by (node) (max_over_time(chat_node_up[1d])) unless on(node) chat_node_up and on() count(chat_node_up)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "chat node {{ $labels.node }} is not listed any more"
          description: "It was forgotten; this ends a day after it was last seen."
      - alert: ChatBridgeGone
        # Selects targets that were a bridge within the last day.
        expr: up == 0 and on(job, instance) last_over_time(chat_web_link_up[1d])
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the bridge {{ $labels.instance }} does not answer"
          description: "Browsers cannot reach it. If no other target is scraped, these rules see no node until it is back."
      - alert: ChatNotWatched
        # With a bridge, the alerts about bridges cover this case.
        expr: absent(chat_node_up) unless on() last_over_time(chat_web_link_up[1d])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "nothing gives Prometheus the metrics of the chat nodes"
          description: "The node that is scraped is down, or Prometheus has no target for the chat. These rules see no node."
      - alert: ChatNoFigures
        expr: chat_web_link_up == 1 unless on(instance) chat_node_up
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the node that the bridge {{ $labels.instance }} is connected to sends no metrics"
      - alert: ChatBridgeWithoutNode
        expr: chat_web_link_up == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "the bridge {{ $labels.instance }} has no node"
          description: "Browsers cannot send. No node can be reached, or none knows the bridge's secret."
      - alert: ChatCertificateExpires
        # Uses the bridge's own metric, or the node's where only a node is scraped.
        expr: (chat_web_certificate_expiry_timestamp_seconds or on() chat_node_bridge_certificate_expiry_timestamp_seconds) - time() < 14 * 86400 > 0 unless on(instance) chat_web_certificate_renews == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the https certificate of the bridge {{ or $labels.bridge $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Renew it, and send the bridge SIGHUP. With --https, the bridge's log says why it cannot."
      - alert: ChatCertificateExpired
        expr: (chat_web_certificate_expiry_timestamp_seconds or on() chat_node_bridge_certificate_expiry_timestamp_seconds) - time() <= 0
        labels: {severity: critical}
        annotations:
          summary: "the https certificate of the bridge {{ or $labels.bridge $labels.instance }} has expired"
          description: "Browsers cannot open the web app. Renew the certificate, and send the bridge SIGHUP. With --https, the bridge's log says why it cannot."
      - alert: ChatAlarm
        # The kinds that no other rule covers.
        expr: max by (kind) (chat_alarms{kind=~"bridge_down|backup_failed|disk_low|sign_on_fails|webhook_stopped|certificate_not_renewed"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the chat has the alarm {{ $labels.kind }}"
          description: "On a node's machine, chat doctor says what to type."
      - alert: ChatNodeAlarm
        expr: chat_node_alarms > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "chat node {{ $labels.node }} raises {{ $value }} alarms"
          description: "chat-tui --monitor has the words."
      - alert: ChatCannotStore
        expr: increase(chat_node_commits_failed_total[2m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "chat node {{ $labels.node }} cannot write"
          description: "Is the disk full? Reading still works, and it heals by itself when there is room."
      - alert: ChatCommitSlow
        expr: chat_node_commit_latency_seconds{quantile="0.99"} > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "commits on {{ $labels.node }} take {{ $value | humanizeDuration }} at p99"
          description: "The disk is slow, or too much waits for it."
      - alert: ChatDeliverySlow
        expr: chat_node_delivery_latency_seconds{quantile="0.99"} > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "deliveries on {{ $labels.node }} take {{ $value | humanizeDuration }} at p99"
      - alert: ChatLinkDown
        expr: chat_node_peer_up == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has no connection to {{ $labels.peer }}"
      - alert: ChatReplicationBehind
        expr: chat_node_peer_lag_events > 1000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.peer }} is {{ $value }} events behind {{ $labels.node }}"
      - alert: ChatClocksApart
        expr: abs(chat_node_peer_clock_offset_seconds) > 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the clocks of {{ $labels.node }} and {{ $labels.peer }} are {{ $value }} s apart"
      - alert: ChatThrottled
        expr: rate(chat_node_throttled_total[5m]) > 1
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "clients of {{ $labels.node }} ask faster than they may"
      - alert: ChatFaults
        expr: increase(chat_node_faults_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "requests failed on {{ $labels.node }} because of an internal error: see its log"
      - alert: ChatStrangersOnPeerPort
        expr: rate(chat_node_peer_links_refused_total[5m]) > 0.3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} turns strangers away on its peer port"
          description: "They come from a node with a different secret, or from another program."
      - alert: ChatStoreGrows
        # A store below 1 GB doubles quickly without being a problem.
        expr: predict_linear(chat_node_store_bytes[6h], 7 * 86400) > 2 * chat_node_store_bytes > 1e9
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "the store of {{ $labels.node }} doubles within a week"
