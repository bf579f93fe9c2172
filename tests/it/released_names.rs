//! Imports the public paths of the released library, so that the tests do not compile if an item is renamed or moved
//! without an alias in `deprecated_aliases`.

macro_rules! released {
    ($($($module:ident)::+ { $($item:ident)* })*) => {$(
        #[allow(deprecated, unused_imports)]
        const _: () = {
            use chat::$($module)::+::{$($item),*};
        };
    )*};
}

released! {
    cli { Program run }
    cli::args { Chat ChatCommand Common Completions Https Man Node Passed Person Ready Send Status Tail Tui Up Web }
    cli::stop { Stop failed say wrong }
    client { Busy Client ClientEvent Command Found Handle Held Options Seek }
    client::connection { Busy Client Handle new_nonce }
    client::event { ClientEvent Command Effect Found Input Moment Options Seek }
    client::held { Held }
    client::machine { ANSWER_TIMEOUT_MS DIAL_TIMEOUT_MS LASTING_MS Machine NODES_MAX OPEN_TIMEOUT_MS PENDING_MAX
        PROBE_TIMEOUT_MS RETRY_DELAY_MAX RETRY_DELAY_MIN SILENCE_MS WAKE_PROBE_TIMEOUT_MS WAKE_STEP_MS }
    client::query { QUERY_TIMEOUT QueryError greeting stats }
    listen { Counted Counts accept }
    node { Config Node Shared StartError Tuning }
    node::accept { run }
    node::admin { AdminToken FILE_NAME }
    node::bridge { run }
    node::busy_rooms { BusyRooms }
    node::clock { Discipline NodeClock }
    node::cluster::links { EVENTS_MAX Health LinkEvent LinkOut Links Me PeerTls SEARCHED_PORTS Search Timing TlsError
        bind }
    node::cluster::membership { FILE_NAME Facts Heard Member Membership SavedPeer SavedPeers Start advertised }
    node::cluster::membership::datagram { DATAGRAM_BYTES_MAX Forged Head Kind SEAL_BYTES open seal }
    node::cluster::membership::door { ADDRESSES_MAX Door Entry SENDERS_MAX }
    node::cluster::membership::window { WINDOW_NUMBERS Window }
    node::cluster::mesh { Mesh MeshEngine MeshError }
    node::cluster::replication { Acknowledged Effect LinkId Moment Replication }
    node::cluster::replication::limits { AHEAD_BYTES_MAX
        AVOID_EMPTY_FOR AVOID_FOR BATCH_BYTES_MAX BATCH_EVENTS_MAX COPIES_WAIT
        FIRST_HAND_GRACE HANDED_BYTES_MAX HANDED_TIMEOUT IN_FLIGHT_BYTES_MAX IN_FLIGHT_EVENTS_MAX PIECE_EVENTS
        PIECE_EVERY PULLS_MAX PULL_TIMEOUT PUSH_TIMEOUT READS_MAX RECENT_BYTES_MAX REFUSED_PAUSE REFUSED_PAUSE_MAX
        SEQ_END VECTOR_EVERY }
    node::config { Config PeerPort }
    node::connection { OUTPUT_BYTES_HIGH run }
    node::metrics { Counted Latencies Metrics PeerPortRefusals }
    node::names { NAME_KEPT_US Names RECORDS_MAX SEEN_INTERVAL_US Stay new_uid }
    node::people { People }
    node::presence { BATCH_INTERVAL_US BATCH_USERS_MAX CHANGES_MAX CHANGES_WAITING_MAX Heard NODE_SILENT_US_MAX Notice
        ONE_BY_ONE_MAX Presence SNAPSHOT_ENTRIES_MAX SessionId }
    node::replicator { Alone COPIES_WAIT_MAX Engine EngineError Later NodeHandle Replicator Together Typist }
    node::rooms { Channel ChannelKey Cursor Drained Due Entry Except Hub Line Memberships Newest Page Piece When keys_of Publishing Reach Replaying
        Delivered Delivery Link Signal Slot Ticket Together lock }
    node::rooms::delivery { Delivery }
    node::rooms::desk { Delivered Desk Link Ticket Together When }
    node::rooms::publish { Publisher }
    node::rooms::channel { Channel ChannelKey Member Signal Slots lock }
    node::rooms::memberships { Drained Due Entry Memberships Slot }
    node::rooms::newest { Newest }
    node::rooms::render { line new_message topic update }
    node::rooms::replay { Page REPLAY_EVENTS_MAX Replaying }
    node::rooms::ring { Cursor Except Line Piece RING_BYTES_MAX RING_LINES_MAX Reach Ring }
    node::session { Answer AnswerFuture AnswerQueue Effect FLOOD_REFUSALS FLOOD_WINDOW Handling IN_FLIGHT_MAX Kind
        Limits Session StatsEvery User Verdict }
    node::shared { Parts SERVER Shared Tuning }
    node::stats { for_anyone in_full own_figures }
    node::store { Answering Clock Commits Committed Deed Early Figures Found Ingested MARKS ManualClock Outcome Page Placed Query
        Reader Replay Replayed RoomSummary Scope SincePage Slot SoftPage SoftRow Store StoreError Ticket Topic
        UpdateKind message_bytes }
    node::store::by_hand { ByHand }
    node::store::clock { Clock Hybrid ManualClock }
    node::text_mode { FIRST_ROOM HINT HISTORY_MESSAGES JOIN_MESSAGES TextMode WHO_USERS_MAX }
    node::tokens { TOKEN_BYTES_MAX TOKEN_VALID_US TokenUser Tokens }
    protocol { Body Claim ClientFrame ErrorCode Event HistoryRange MessageId NameKey Nonce Origin Re Refusal Request
        RoomKey RoomName RoomRef Seq ServerFrame Text Ts Uid UserName VersionVector is_name_char }
    protocol::bridge { Auth BRIDGE_SILENCE_MAX_MS Challenge Handle Hello LINK_LINE_BYTES_MAX LINK_PING_EVERY_MS
        LINK_SESSIONS_MAX LINK_SILENCE_MAX_MS LinkNonce Place Ready SessionId ToBridge ToNode }
    protocol::bridge::handshake { Auth Challenge Hello LINK_VERSION LinkNonce Ready }
    protocol::bridge::lines { Handle Place SessionId ToBridge ToNode }
    protocol::client { Claim ClientFrame HistoryRange Re Request }
    protocol::decode { Rejected before_user_join decode decode_value }
    protocol::error { ErrorCode Refusal }
    protocol::event { Body Event }
    protocol::ids { Seq Ts VersionVector }
    protocol::limits { CLOCK_AHEAD_MAX_US EMOJI_BYTES_MAX HISTORY_DEFAULT HISTORY_MAX JSON_DEPTH_MAX LATE_AFTER_US
        LINE_BYTES_MAX Limits NAME_CHARS_MAX NONCE_BYTES_MAX PAGE_BYTES PEER_ORIGINS_MAX PROTOCOL_VERSION
        QUERY_CHARS_MAX QUERY_PREFIX_CHARS_MIN QUERY_TERMS_MAX RE_BYTES_MAX ROOM_CHARS_MAX ROOM_USERS_LISTED
        SEARCH_DEFAULT SERVER_LINE_BYTES_MAX SESSION_ROOMS_MAX SINCE_ORIGINS_MAX TEXT_CHARS_MAX TOPIC_CHARS_MAX }
    protocol::line { Line LineBuffer TIMING_MARK_ANSWER is_http_request }
    protocol::names { NameKey RoomKey RoomName RoomRef UserName is_name_char }
    protocol::peer { Hello Incarnation PEER_FRAME_BYTES_MAX PEER_PROTOCOL PeerBuffer PeerFrame PeerFrameError Piece
        event_bytes_max }
    protocol::presence { Face LeaveReason PresenceChange PresenceChanges PresencePlace PresenceSnapshot PresentUser
        UserRecord }
    protocol::secret { SECRET_BYTES_MIN Secret }
    protocol::server { AwayChanged CloseReason Connect Disconnect Done ErrorFrame Gap History Message MessageUpdate
        OtherSide Place Pong ReadMoved Renamed Results Role Room RoomInfo RoomList Sent ServerFrame Session TopicChanged
        Typing UserInfo UserJoined UserLeft UserListUpdate }
    protocol::soft { SoftPage SoftRow }
    protocol::stats { NodeFigures NodeInfo PeerFigures Quantiles RoomFigures Stats }
    protocol::text { Text act clean clean_to_edit parse_emoji parse_topic without_sequences }
    tui { Config KeptFiles TerminalError run }
    tui::attention { HeldBack Quiet catch_up ring title }
    tui::commands { COMMANDS Command Outcome find run }
    tui::composer { Composer Layout Purpose Written }
    tui::edge { Config KeptFiles run }
    tui::event { Change Effect Event Notice Unsent What }
    tui::keymap { Key Keymap Rebinding }
    tui::keys { Action BINDINGS Binding Choice Deed Edit Pane Topic typed }
    tui::layout { PROMPT_CELLS Picker Regions composer_width found_in_sight found_rows picker regions search switcher }
    tui::monitor { Detail EVERY_MS List Monitor REFUSED Table ask go offline press refused take toggle }
    tui::monitor::alarms { Alarm COMMIT_P99_WARNING_US CPU_WARNING DELIVERY_P99_WARNING_US LAG_WARNING Level
        STORE_QUEUE_WARNING alarms }
    tui::monitor::cluster { Cluster NODES_MAX NodeState SAMPLES_MAX Sample Totals Watched WatchedRoom }
    tui::monitor::columns { Column LINKS LinkRow NODES ROOMS RoomRow Sort link_rows link_state node_rows room_rows }
    tui::monitor::events { EVENTS_MAX Happened Happening Weight says_no_link_to }
    tui::monitor::json { line }
    tui::monitor::report { lasting_state report }
    tui::monitor::words { bytes clock count counted lasting micros percent rate signed_micros spark }
    tui::near { nearest }
    tui::reacting { Offer Reactions click open parts paste press }
    tui::room { Again Delivery Membership Pending People Position Room TYPING_ENDS_US calling_in former_title }
    tui::search { Phase Search click go lost open paste press refused take }
    tui::selection { Chosen Selection Target begin chosen click follow hold leave press rows }
    tui::shown { Emoji TAB fit grapheme_width pad pieces safe show_emoji width }
    tui::state { About Asked Candidate Completion Destination Link Me Nonces Overlay State by_name same_name }
    tui::switcher { Entry Switcher Target click open open_with paste press take }
    tui::terminal { Guard Ours Screen Speaks TerminalError is_here title wipe }
    tui::theme { Ground Theme }
    tui::timeline { Beyond Counted Item Note Place Post Put Timeline WINDOW_ITEMS_MAX place_of }
    tui::update { is_moving update }
    tui::view { counts draw first_room_in_sight }
    tui::view::help { draw last_row }
    tui::view::monitor { draw }
    tui::view::monitor::detail { draw last_row }
    web { Bridge Config StartError Tls TlsError Tuning }
    web::config { Config NODES_DEFAULT Tuning }
}
