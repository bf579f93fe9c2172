//! Draws the load of the last minutes as sparklines, which are small charts in one line of text.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::model::monitor::cluster::{Cluster, SAMPLES_MAX, Sample, Totals};
use crate::model::monitor::format;
use crate::model::state::State;
use crate::text::sanitize::{pad, width};
use crate::text::theme::Theme;
use crate::view::drawing::draw_lines;

/// Maximum number of cells of a sparkline.
pub const SPARK_CELLS_MAX: usize = 150;

/// Column widths in cells: the node's name at the start of a row, and the peak value after each sparkline.
const NODE_NAME_CELLS: usize = 9;
const PEAK_CELLS: usize = 12;

/// Draws the cluster's messages and deliveries over the last minutes. A message to 50 sessions counts as 50 deliveries.
pub fn draw_totals(theme: Theme, cluster: &Cluster, area: Rect, buffer: &mut Buffer) {
    type Of = fn(&Totals) -> f64;
    let both: [(&str, Of); 2] = [
        ("deliveries/s", |totals| totals.deliveries_per_s),
        ("messages/s  ", |totals| totals.messages_per_s),
    ];
    let lines = both.map(|(title, of)| {
        let values = cluster.totals.iter().map(of);
        let most = values.clone().fold(0.0, f64::max);
        spark_line(theme, title, values, &format::rate(most), area.width)
    });
    draw_lines(lines, area, buffer);
}

/// Returns a line such as `title ▁▂▃ max 12`. The sparkline shows the last minutes and fills the remaining width.
fn spark_line(
    theme: Theme,
    title: &str,
    values: impl DoubleEndedIterator<Item = f64>,
    most: &str,
    cells: u16,
) -> Line<'static> {
    let left = format!(" {title} ");
    let right = format!(" max {most}");
    let room = usize::from(cells).saturating_sub(width(&left) + width(&right));
    let drawn = format::sparkline(values, SAMPLES_MAX, room.min(SPARK_CELLS_MAX));
    Line::from(vec![
        Span::styled(left, theme.quiet()),
        Span::styled(drawn, theme.good()),
        Span::styled(right, theme.quiet()),
    ])
}

/// Draws sparklines of the last minutes, one row for each node, below their headings.
pub fn draw_nodes(state: &State, area: Rect, buffer: &mut Buffer) {
    type Of = fn(&Sample) -> f64;
    type InWords = fn(f64) -> String;
    let courses: [(&str, Of, InWords); 4] = [
        ("MESSAGES/S", |s| s.messages_per_s, format::rate),
        ("DELIVERIES/S", |s| s.deliveries_per_s, format::rate),
        ("CPU", |s| s.cpu_percent.unwrap_or(0.0), format::percent),
        (
            "DELIVERY P99",
            |s| s.delivery_p99_us as f64,
            |us| format::micros(us as u64),
        ),
    ];
    let theme = state.theme;
    let nodes = state.monitor.cluster().nodes.values();
    let each = usize::from(area.width).saturating_sub(NODE_NAME_CELLS + 1) / courses.len();
    let heading = courses
        .map(|(title, _, _)| pad(&format!("{title}, 5 min"), each))
        .concat();
    let mut lines = vec![Line::from(Span::styled(
        format!(" {}{heading}", pad("COURSE", NODE_NAME_CELLS)),
        theme.quiet(),
    ))];
    for node in nodes.take(usize::from(area.height).saturating_sub(2)) {
        let name = format!(" {}", pad(&node.name, NODE_NAME_CELLS));
        let mut spans = vec![Span::styled(name, theme.plain())];
        for (_, of, in_words) in &courses {
            let values = node.samples.iter().map(of);
            let most = format!(" max {} ", in_words(values.clone().fold(0.0, f64::max)));
            let most = pad(&most, PEAK_CELLS);
            let drawn = format::sparkline(values, SAMPLES_MAX, each.saturating_sub(PEAK_CELLS));
            spans.push(Span::styled(drawn, theme.good()));
            spans.push(Span::styled(most, theme.quiet()));
        }
        lines.push(Line::from(spans));
    }
    draw_lines(lines, area, buffer);
}
