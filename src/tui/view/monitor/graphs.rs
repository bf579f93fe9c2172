//! Draws the load of the last five minutes: as graphs of Braille dots, or as sparklines where only a few rows are left.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use super::frame;
use crate::model::monitor::cluster::{Cluster, SAMPLES_MAX, Sample};
use crate::model::monitor::format;
use crate::model::state::State;
use crate::text::sanitize::{pad, width};
use crate::text::theme::Theme;
use crate::view::drawing::draw_lines;

/// Maximum number of cells of a sparkline.
pub const SPARK_CELLS_MAX: usize = 150;

/// The least size of a graph with its frame.
const GRAPH_CELLS_MIN: u16 = 38;
pub const GRAPH_ROWS_MIN: u16 = 4;

/// From this height on, there are two rows of graphs.
const TWO_ROWS_FROM: u16 = 14;

/// The bits of a Braille character's left and right dots, from the bottom to the top.
const DOTS: [[u32; 4]; 2] = [[0x40, 0x04, 0x02, 0x01], [0x80, 0x20, 0x10, 0x08]];

struct Graph {
    title: &'static str,
    of: fn(&Sample) -> f64,
    /// Makes one value of those of two nodes.
    combine: fn(f64, f64) -> f64,
    in_words: fn(f64) -> String,
    /// The top of the graph is at least this, so that an idle chat looks idle.
    least_top: f64,
}

/// Every node stores each message, but a client gets it from only one.
#[rustfmt::skip]
const GRAPHS: [Graph; 6] = [
    Graph { title: "messages/s", of: |s| s.messages_per_s, combine: f64::max, in_words: format::rate, least_top: 2.0 },
    Graph { title: "sessions", of: |s| s.sessions.into(), combine: |a, b| a + b, in_words: |n| format::count(n as u64), least_top: 10.0 },
    Graph { title: "CPU, busiest node", of: |s| s.cpu_percent.unwrap_or(0.0), combine: f64::max, in_words: format::percent, least_top: 25.0 },
    Graph { title: "deliveries/s", of: |s| s.deliveries_per_s, combine: |a, b| a + b, in_words: format::rate, least_top: 10.0 },
    Graph { title: "commit p99, slowest node", of: |s| s.commit_p99_us as f64, combine: f64::max, in_words: |us| format::micros(us as u64), least_top: 10_000.0 },
    Graph { title: "delivery p99, slowest node", of: |s| s.delivery_p99_us as f64, combine: f64::max, in_words: |us| format::micros(us as u64), least_top: 10_000.0 },
];

/// Draws as many graphs as fit.
pub fn draw(state: &State, area: Rect, buffer: &mut Buffer) {
    let theme = state.theme;
    let cluster = state.monitor.cluster();
    if area.height < GRAPH_ROWS_MIN {
        let lines = GRAPHS.iter().take(area.height.into());
        return draw_lines(
            lines.map(|graph| graph.sparkline(theme, cluster, area.width)),
            area,
            buffer,
        );
    }
    let across = usize::from((area.width / GRAPH_CELLS_MIN).clamp(1, 3));
    let down = 1 + usize::from(area.height >= TWO_ROWS_FROM);
    let rows = Layout::vertical(vec![Constraint::Fill(1); down]).split(area);
    let columns = Layout::horizontal(vec![Constraint::Fill(1); across]);
    let areas = rows.iter().flat_map(|row| columns.split(*row).to_vec());
    for (graph, area) in GRAPHS.iter().zip(areas) {
        graph.draw(theme, cluster, area, buffer);
    }
}

impl Graph {
    /// Returns a value for each second, the oldest first; `None` where no node has one.
    fn values(&self, cluster: &Cluster) -> Vec<Option<f64>> {
        let now = cluster.at.unwrap_or_default();
        let mut all = vec![None; SAMPLES_MAX];
        for node in cluster.nodes.values() {
            let mut own = vec![None; SAMPLES_MAX];
            for sample in &node.samples {
                let age_s = now.since(sample.at).as_secs();
                if let Some(at) = (SAMPLES_MAX - 1).checked_sub(age_s as usize) {
                    // Samples come about each second, so each also stands for the next.
                    own[at..SAMPLES_MAX.min(at + 2)].fill(Some((self.of)(sample)));
                }
            }
            for (sum, own) in all.iter_mut().zip(own) {
                *sum = sum.iter().copied().chain(own).reduce(self.combine);
            }
        }
        all
    }

    fn draw(&self, theme: Theme, cluster: &Cluster, area: Rect, buffer: &mut Buffer) {
        let values = self.values(cluster);
        let most = values.iter().flatten().copied().fold(0.0, f64::max);
        let now = values[SAMPLES_MAX - 1].map_or(String::new(), |now| (self.in_words)(now) + " ");
        let title = Line::from(vec![
            Span::styled(format!(" {} ", self.title), theme.plain()),
            Span::styled(now, theme.strong()),
        ]);
        let scale = format!(" 5 min · max {} ", (self.in_words)(most));
        let block =
            frame(theme, title).title_bottom(Line::styled(scale, theme.quiet()).right_aligned());
        let inner = block.inner(area);
        block.render(area, buffer);
        let columns = usize::from(inner.width) * 2;
        let rows = usize::from(inner.height) * 4;
        let height = |column: usize| {
            let from = column * SAMPLES_MAX / columns;
            let to = ((column + 1) * SAMPLES_MAX / columns).max(from + 1);
            // The largest value, so that no peak is lost.
            let peak = values[from..to].iter().flatten().copied().reduce(f64::max);
            let dots = |peak: f64| (peak / (most * 1.25).max(self.least_top) * rows as f64).round();
            peak.map_or(0, |peak| (dots(peak) as usize).max(1))
        };
        let heights: Vec<usize> = (0..columns).map(height).collect();
        let line = |row: usize| {
            let cells = heights.chunks(2).map(|pair| braille(pair, row * 4));
            Line::styled(String::from_iter(cells), theme.good())
        };
        draw_lines(
            (0..usize::from(inner.height)).rev().map(line),
            inner,
            buffer,
        );
    }

    fn sparkline(&self, theme: Theme, cluster: &Cluster, cells: u16) -> Line<'static> {
        let values = Vec::from_iter(self.values(cluster).into_iter().flatten());
        let most = values.iter().copied().fold(0.0, f64::max);
        let left = format!(
            " {} ",
            pad(self.title.split(',').next().unwrap_or_default(), 10)
        );
        let right = pad(&format!(" max {}", (self.in_words)(most)), 11);
        let room = usize::from(cells).saturating_sub(width(&left) + width(&right));
        let drawn = format::sparkline(values.into_iter(), SAMPLES_MAX, room);
        Line::from(vec![
            Span::styled(left, theme.quiet()),
            Span::styled(drawn, theme.good()),
            Span::styled(right, theme.quiet()),
        ])
    }
}

/// Returns the cell for two columns of dots with these heights. Its lowest dots are `below` above the ground.
fn braille(heights: &[usize], below: usize) -> char {
    let lit =
        |(height, dots): (&usize, [u32; 4])| dots.into_iter().take(height.saturating_sub(below));
    match heights.iter().zip(DOTS).flat_map(lit).sum() {
        0 => ' ',
        bits => char::from_u32(0x2800 + bits).unwrap_or(' '),
    }
}
