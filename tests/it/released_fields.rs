//! Names the public fields of the released library, and its variants with data. These cannot have aliases, so the tests
//! do not compile if one is renamed, or if a variant gets another field. `CHANGELOG.md` lists the exceptions.
#![allow(deprecated, unused_variables)]

use chat::*;

macro_rules! fields {
    ($($type:path { $($field:ident)* })*) => {$(
        const _: fn(&$type) = |value| {
            $(let _ = &value.$field;)*
        };
    )*};
}

macro_rules! variants {
    ($($($segment:ident)::+ { $($variant:ident $data:tt)* })*) => {$(
        const _: () = {
            use $($segment)::+ as Released;
            $(let _ = |value: &Released| matches!(value, Released::$variant $data);)*
        };
    )*};
}

fields! {
    cli::args::Chat { command }
    cli::args::Common { config log }
    cli::args::Completions { shell program }
    cli::args::Https { tls_cert tls_key }
    cli::args::Man { folder }
    cli::args::Node { ports name listen peer join data secret_file copies rate metrics check_config ready common }
    cli::args::Passed { arguments }
    cli::args::Person { node name }
    cli::args::Ready { ready_fd }
    cli::args::Send { person room text common }
    cli::args::Status { node json common }
    cli::args::Tail { person room json lines follow ready common }
    cli::args::Tui { at person room highlight plain no_joins no_mouse keys theme emoji monitor once json common }
    cli::args::Up { ports web no_web https data ready common }
    cli::args::Web { listen node origin https secret_file ready common }
    client::Found { nodes admin }
    client::Held { since more newest }
    client::Options { nodes name token take_suggestion admin stays_here }
    client::event::Moment { ms wall }
    listen::Counted { address }
    node::Config { name listen peer join data marks secret copies rate }
    node::Node { listen peer name }
    node::Shared { config tuning listen store hub tokens marked admin metrics bridge_warnings started clock stop connections
        tasks }
    node::Tuning { hello text_hello connections_per_address loopback_limited compare_every node_silent clock_error_us }
    node::cluster::links::Me { node origin incarnation client_address clock }
    node::cluster::links::PeerTls { server client name }
    node::cluster::links::Search { join known ports timing }
    node::cluster::links::Timing { handshake ping silent }
    node::cluster::membership::SavedPeer { name origin address }
    node::cluster::replication::Acknowledged { origin up_to copies }
    node::config::PeerPort { address search }
    node::metrics::Metrics { connections sessions messages events deliveries late merged refusals throttled faults
        slow_readers replays gaps peer_port delivery busy_rooms }
    node::metrics::PeerPortRefusals { links forged replayed unreadable }
    node::people::People { presence names }
    node::presence::Heard { notices ask_snapshot }
    node::replicator::Typist { room uid name on }
    node::rooms::Channel { key }
    node::rooms::Cursor { next held }
    node::rooms::Entry { channel cursor ahead }
    node::rooms::Line { bytes place received_at except }
    node::rooms::Newest { limit messages more topic }
    node::rooms::Page { lines caught_up }
    node::rooms::Piece { bytes lines received_at }
    node::session::Answer { frames effects }
    node::session::StatsEvery { interval re node }
    node::session::User { session uid admin stay new }
    node::rooms::Hub { delivery }
    node::shared::Parts { config tuning listen store hub people admin clock }
    node::store::Committed { event outcome local received_at }
    node::store::Deed { room uid name nonce body after }
    node::store::Figures { commits failed_commits failing events_written events batch_max commit_us_p50 commit_us_p99
        queue file_bytes wal_bytes }
    node::store::Found { messages more indexed }
    node::store::Ingested { held gaps own_ahead stored }
    node::store::Page { messages more }
    node::store::Placed { place id room repeated }
    node::store::Query { rooms before }
    node::store::Replay { items since more }
    node::store::Replayed { event outcome }
    node::store::RoomSummary { room topic last }
    node::store::Scope { rooms directs_of }
    node::store::SincePage { messages updates since more }
    node::store::SoftPage { rows rev more }
    node::store::Topic { topic user place }
    node::tokens::TokenUser { uid name claimed_at issued_at }
    protocol::Event { origin seq ts room uid name nonce body }
    protocol::Refusal { code message retry_after_ms suggestion }
    protocol::Request { re frame }
    protocol::bridge::Challenge { nonce }
    protocol::bridge::Hello { version name nonce }
    protocol::bridge::Place { origin seq }
    protocol::bridge::Ready { node figures }
    protocol::limits::Limits { line text name room history }
    protocol::peer::Hello { protocol node incarnation origin client_address peer_address dial time known }
    protocol::peer::Piece { origin after up_to hash }
    protocol::presence::Face { uid name named_at away away_at }
    protocol::presence::PresenceChanges { place changes }
    protocol::presence::PresencePlace { incarnation number }
    protocol::presence::PresenceSnapshot { place users more }
    protocol::presence::PresentUser { face rooms }
    protocol::presence::UserRecord { uid name claimed_at last_seen }
    protocol::server::AwayChanged { room user uid on }
    protocol::server::Connect { protocol server node time limits hint }
    protocol::server::Disconnect { reason message }
    protocol::server::Done { re ts origin seq }
    protocol::server::ErrorFrame { re code message retry_after_ms suggestion }
    protocol::server::Gap { room since }
    protocol::server::History { re room with messages updates more since }
    protocol::server::Message { room id from uid ts origin seq text nonce reply_to edited deleted reactions late }
    protocol::server::MessageUpdate { room id ts origin seq text edited deleted reactions }
    protocol::server::OtherSide { uid here }
    protocol::server::Place { ts origin seq }
    protocol::server::Pong { re time stores }
    protocol::server::ReadMoved { room since }
    protocol::server::Renamed { uid from to }
    protocol::server::Results { re messages more indexed }
    protocol::server::Room { re room topic private total users messages updates more since read }
    protocol::server::RoomInfo { room topic total private joined last unread user }
    protocol::server::RoomList { re rooms }
    protocol::server::Sent { re nonce room id ts origin seq copies }
    protocol::server::Session { re user uid guest role token node poll }
    protocol::server::TopicChanged { re room topic user ts origin seq }
    protocol::server::Typing { room user uid on }
    protocol::server::UserInfo { name uid away }
    protocol::server::UserJoined { room user total }
    protocol::server::UserLeft { room user uid reason total }
    protocol::server::UserListUpdate { re room total joined left users }
    protocol::stats::NodeFigures { node uptime_s sessions connections rooms messages_per_s deliveries_per_s commit_us
        delivery_us store_queue slow_readers memory_bytes cpu_ms store_bytes events peers links_refused
        datagrams_refused alarms server messages deliveries late merged refused throttled faults replays gaps
        commits_failed top_rooms }
    protocol::stats::NodeInfo { name address up rtt_us down_s }
    protocol::stats::PeerFigures { name address up rtt_us lag_events clock_offset_us heard server started queued }
    protocol::stats::Quantiles { p50 p99 }
    protocol::stats::RoomFigures { room messages users }
    protocol::stats::Stats { re node server uptime_s nodes figures }
    tui::Config { nodes seek name token admin rooms shown keep_shown kept keep_session keep_rooms quiet keep_quiet muted
        keep_muted ignored keep_ignored words plain hides_joins colour ground emoji mouse monitor keys }
    tui::KeptFiles { unsent drafts }
    tui::commands::Command { names arguments help }
    tui::composer::Composer { purpose }
    tui::composer::Layout { rows cursor_row cursor_cell }
    tui::event::Notice { title words }
    tui::event::Unsent { uid room with nonce ts failed what }
    tui::keys::Binding { topic name keys action help }
    tui::layout::Picker { frame input list }
    tui::layout::Regions { rooms topic messages people notice aside composer status }
    tui::monitor::Monitor { open list nodes rooms links events_row detail detail_row }
    tui::monitor::Table { sort chosen }
    tui::monitor::alarms::Alarm { level node words }
    tui::monitor::cluster::Cluster { asked at nodes events totals rooms }
    tui::monitor::cluster::Sample { at messages_per_s deliveries_per_s cpu_percent memory_bytes store_bytes
        commit_p99_us delivery_p99_us sessions late merged refused throttled faults }
    tui::monitor::cluster::Totals { messages_per_s deliveries_per_s sessions }
    tui::monitor::cluster::Watched { name address state since figures samples }
    tui::monitor::cluster::WatchedRoom { messages users by_node samples }
    tui::monitor::columns::Column<()> { title cells text value warns }
    tui::monitor::columns::LinkRow { from peer }
    tui::monitor::columns::RoomRow { name messages users }
    tui::monitor::columns::Sort { column reversed }
    tui::monitor::events::Happened { number at node what }
    tui::reacting::Offer { emoji name count mine }
    tui::reacting::Reactions { input found at }
    tui::room::People { list total }
    tui::room::Room { name with is_begun called topic membership fresh caught_up holes people timeline again position
        new_below unread mentions muted counted_to first_unread unread_back read_before found read read_lost held typing
        composer draft way_back typing_sent pending }
    tui::room::Pending { uid nonce text reply_to ts state }
    tui::search::Search { input query found at phase more partial }
    tui::selection::Selection { target deleting }
    tui::state::Candidate { text label tail }
    tui::state::Completion { words at chars }
    tui::state::Me { name uid away admin words }
    tui::state::State { now zone theme keys size focused focused_at link last_node me rooms active shown_before roomless
        behind changes selection overlay monitor destination search quiet muted ignored plain hides_joins words rung held_back pressed
        touched title flash refused interrupted sent_lines memo completion known_rooms asked unsent drafts lists_rooms
        keeps_anew pinged read_and_closed read_sent nonces }
    tui::switcher::Entry { target label marks note keys unread urgent }
    tui::switcher::Switcher { input found at }
    tui::theme::Theme { ground colour }
    tui::timeline::Note { text wrong }
    tui::timeline::Place { ts origin tie }
    tui::timeline::Post { message copies ignored counted }
    tui::timeline::Timeline { older newer }
    web::Bridge { address }
    web::Config { listen nodes origins secret tls }
    web::Tuning { poll_session_idle ping_every hello body handshake }
}

variants! {
    cli::args::ChatCommand { Up(..) Send(..) Tail(..) Status(..) Tui(..) Node(..) Web(..) Completions(..) Man(..) }
    cli::stop::Stop { Usage(..) Wrong(..) Failed(..) }
    client::ClientEvent { Connecting{node, attempt} Online{session, address} NameRefused{name, error} Offline{reason,
        retry_in} Closed{reason} Frame(..) CaughtUp{room} Sent(..) Done{nonce, place} PutOff{nonce, error} Failed{nonce,
        error} JoinRefused{room, error} Unanswered{re} }
    client::Command { Name(..) Join{room, limit} Leave{room} Write(..) Ask{re, frame} }
    client::event::Effect { Dial(..) Write(..) Tell(..) }
    client::event::Input { Lost(..) Frame(..) Found(..) Command(..) }
    client::query::QueryError { Connect(..) }
    node::StartError { PortInUse{address} CannotListen{address, reason} Engine(..) Store(..) Log{folder, reason}
        AdminToken{path, reason} NoRandom(..) }
    node::cluster::links::LinkEvent { Up{link, hello, out, health} Frame{link, frame} Down{link} }
    node::cluster::links::TlsError { Key(..) Tls(..) }
    node::cluster::mesh::MeshError { PortInUse{address} CannotListen{address, reason} Tls(..) }
    node::cluster::replication::Effect { Send{to, frame} Ingest(..) Read{to, origin, after, limit} Hash{origin, after,
        up_to, of} Diverged{link, piece} Acknowledge(..) OwnLogIsBehind{held, peer_holds} }
    node::presence::Notice { Joined{room, user, total} Left{room, uid, name, reason, total} Away{room, uid, name, on}
        Renamed{rooms, uid, from, to} Batch{room, total, joined, left} }
    node::rooms::ChannelKey { Room(..) Personal(..) }
    node::rooms::Due { Line(..) Piece(..) }
    node::rooms::Except { User(..) Session(..) }
    node::session::Effect { Enter(..) Leave(..) Every(..) }
    node::session::Handling { Now(..) Stored(..) Alone(..) }
    node::session::Verdict { Refuse(..) }
    node::store::Outcome { Message(..) Moved(..) Updated{kind, view} Early(..) }
    node::store::SoftRow { Room{room} User(..) Read{uid, room, origin, seq} }
    node::store::StoreError { InUse(..) NotWritable{path, reason} Newer{path, found, known} NotALog{path, reason}
        SqliteTooOld(..) Unavailable(..) NoSearch(..) Damaged(..) }
    protocol::Body { Message{text, reply_to} Edit{id, text} Delete{id} React{id, emoji, on} Topic{topic} }
    protocol::Claim { Name{name, password} Token{token, name} }
    protocol::ClientFrame { UserJoin{claim, admin, brief} Join{room, since, limit} Leave{room} Send{room, text, nonce,
        reply_to, after} Edit{room, id, text, nonce, after} Delete{room, id, nonce, after} React{room, id, emoji, on,
        nonce, after} Topic{room, topic, nonce, after} History{room, range, limit} Typing{room, on} Read{room, since}
        Search{query, room, before, limit} Who{room} Away{on} Stats{every, node} }
    protocol::HistoryRange { Before(..) After(..) UpTo(..) Since(..) }
    protocol::Re { Number(..) Text(..) }
    protocol::RoomKey { Room(..) Direct(..) }
    protocol::RoomRef { Room(..) Direct(..) DirectUid(..) }
    protocol::ServerFrame { Connect(..) Session(..) Room(..) Ok(..) UserJoin(..) UserLeave(..) UserListUpdate(..)
        Away(..) Renamed(..) Rooms(..) Topic(..) Sent(..) NewMessage(..) MessageUpdate(..) History(..) Gap(..)
        Typing(..) Read(..) Results(..) Pong(..) Stats(..) Disconnect(..) Error(..) }
    protocol::bridge::ToBridge { Direct{ids, place, json} Handle{handle, room, held} Entered{handle, id} Left{handle,
        id} Room{handle, except, place, json} Held{handle, held} HeldDirect{id, held} Closed{id} Pong{number, ..}
        Figures{number, json} }
    protocol::bridge::ToNode { Open{id, address, ..} Frame{id, json} Resume{ids, room, held} ResumeDirect{id, held}
        Gone{id} Ping{number} Figures{number} }
    protocol::line::Line { Text(..) Skipped(..) }
    protocol::peer::PeerFrame { Hello(..) Known{addresses} Leaving{} Vector{held, linked} Push{events} Stored{held}
        Pull{origin, after, limit} Range{origin, after, events, held} Piece(..) Beat{presence, soft, ..} PresenceAsk{}
        PresenceAll(..) Presence(..) SoftAsk{since} Soft(..) Typing{room, uid, name, on} StatsAsk{id} StatsAnswer{id,
        figures} Ping{sent} Pong{sent, time} }
    protocol::peer::PeerFrameError { TooLong(..) Malformed(..) }
    protocol::presence::PresenceChange { Here{face} Entered{uid, room} Left{uid, room, reason} Gone{uid, reason} }
    tui::TerminalError { NotKept(..) Io(..) }
    tui::composer::Purpose { Reply(..) Edit(..) }
    tui::event::Change { Edit{id, text} Delete{id} React{id, emoji, on} Topic{topic} }
    tui::event::Effect { Net(..) Keep(..) KeepRooms(..) KeepDrafts(..) Notify(..) Title(..) KeepQuiet(..) KeepMuted(..)
        KeepIgnored(..) Copy(..) }
    tui::event::Event { Key(..) Paste(..) Mouse(..) Resize(..) Focus(..) Net(..) Tick(..) }
    tui::event::What { Message{text, reply_to} Change{change} }
    tui::keys::Action { Edit(..) Room(..) Pane(..) Choice(..) Deed(..) }
    tui::monitor::Detail { Node(..) Room(..) }
    tui::monitor::events::Happening { Back{after_s} Version{from, to} Alarm(..) Over(..) Moved{from} Healed{merged}
        CatchingUp{merged} }
    tui::room::Again { Due(..) Asked{before, changed} }
    tui::room::Position { At{top, row} }
    tui::search::Phase { Failed(..) }
    tui::selection::Chosen { Post(..) Pending(..) }
    tui::selection::Target { Post(..) Pending(..) }
    tui::state::About { Around{id, mark} Whois(..) }
    tui::state::Asked { In{room, about} Search{serial} Away{on} Ping{sent} }
    tui::state::Destination { Message(..) }
    tui::state::Link { Connecting{address, attempt} Online{node, round_trip_us} Offline{reason, retry_at} Closed{reason}
        }
    tui::state::Overlay { Help{row} Name{input, why, ..} Switcher(..) Reactions(..) }
    tui::switcher::Target { Open(..) Person(..) Former{room, name} Enter(..) Act(..) Command(..) }
    tui::timeline::Item { Post(..) Presence{came, went} Note(..) }
    web::StartError { PortTaken(..) Listen{address, error} BadOrigin(..) }
    web::TlsError { CertificateUnread{path, error} KeyUnread{path, error} NoCertificate(..) NoKey(..) BadKey{path,
        error} BadCertificate{path, error} NotItsKey{certificate, key} }
}
